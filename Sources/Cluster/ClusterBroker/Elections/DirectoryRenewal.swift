package import Bytes
import ClusterController
import ClusterRaft
package import LogEngine
package import Syscalls

/// Marks a data directory as restored from a backup, so that the cluster no longer relies on its records or votes.
///
/// It works on the directory of a node that does not run.
package enum DirectoryRenewal {
    /// Renews a directory; it is durable on return, and can be done again after a crash in the middle.
    ///
    /// No replica in it is a candidate at the next start, and each follows its leader whatever it has to remove.
    /// A node that votes with others loses its vote. The only voter keeps its id, which the quorum knows it by.
    /// With it the metadata has gone back, so the whole cluster counts as restored.
    ///
    /// - Returns: whether the directory has got the new id.
    package static func renew(
        _ properties: MetaProperties, on disk: any Disk, as id: Uuid
    ) throws(Errno) -> Bool {
        try DirectoryEpochs.store(StoredEpoch.renewed, on: disk)
        try disk.remove(OffsetCheckpoint.Name.highWatermark.rawValue)
        try disk.syncDirectory("")
        let metadata = MetadataLog.directory
        if try disk.list("").contains(where: { $0.name == metadata }) {
            let nodes = try ClusterNodes.load(from: disk)
            guard !nodes.addresses.isEmpty, !nodes.isOnlyVoter else {
                try declareRestored(disk)
                return false
            }
            try disk.remove("\(metadata)/\(QuorumState.fileName)")
            try disk.syncDirectory(metadata)
        }
        var renewed = properties
        renewed.formerIDs.append(properties.directoryID)
        renewed.directoryID = id
        try CheckpointFile.replace(
            MetaProperties.fileName, with: Array(renewed.text.utf8), on: disk)
        return true
    }

    /// Makes the next start of the directory's broker declare that the whole cluster comes from a backup; durable on return.
    package static func declareRestored(_ disk: any Disk) throws(Errno) {
        try CheckpointFile.replace(LossNotes.restoredName, with: [], on: disk)
    }
}
