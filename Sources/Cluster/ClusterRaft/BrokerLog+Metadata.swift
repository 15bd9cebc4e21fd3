import Telemetry

extension BrokerLog {
    /// Reports that a snapshot of the metadata is damaged, and how it is called now.
    func damagedSnapshot(_ path: String, renamedTo name: String) {
        log.error(
            "a metadata snapshot is damaged; the broker starts from the one before it",
            ["file": path, "now": name])
    }

    /// Reports that the files of the metadata cannot be used, and where they are now.
    func damagedMetadata(keptIn directory: String) {
        log.error(
            "the metadata log is damaged or incomplete; this node fetches it from the other voters. "
                + "Delete the old files when it has caught up",
            ["directory": directory])
    }
}
