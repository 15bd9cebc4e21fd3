import Bytes
import ClusterMetadata

/// In which of several data directories a broker opens a replica.
enum ReplicaLocation: Equatable {
    /// In the directory with this number.
    case directory(Int)
    /// In the directory with the fewest replicas.
    case anywhere
    /// In none.
    case nowhere(Reason)

    enum Reason {
        /// The replica may be in a directory that cannot be used now.
        case unusableDirectory
        /// The directory is gone with the records. The controller must know it before the replica begins anew.
        case lostRecords
        /// Several directories have a log of the partition, and the metadata names none of them.
        case severalLogs
        /// Its folder was moved after a crash, and the journal that it has left cannot be replayed.
        case absentJournal
    }

    /// What is known of a replica.
    struct Evidence {
        /// The directories with a log of the partition.
        var found: [Int] = []
        /// The id of the directory that the metadata names.
        var assigned: Uuid
        /// The directory with that id, if it can be used.
        var known: Int?
        /// Whether the settings name a directory that cannot be used.
        var hasUnusable = false
    }

    init(_ evidence: Evidence) {
        switch (evidence.found.count, evidence.known) {
        case (1, _): self = .directory(evidence.found[0])
        case (0, let known?): self = .directory(known)
        case (0, nil) where evidence.assigned == .lostDirectory: self = .anywhere
        case (0, nil) where evidence.hasUnusable: self = .nowhere(.unusableDirectory)
        case (0, nil):
            self = evidence.assigned.isReservedForDirectories ? .anywhere : .nowhere(.lostRecords)
        case (_, let known?) where evidence.found.contains(known): self = .directory(known)
        // The replica was recreated before its old directory came back. Nothing relies on the records of either log.
        case _ where evidence.assigned == .lostDirectory: self = .directory(evidence.found[0])
        default: self = .nowhere(.severalLogs)
        }
    }
}
