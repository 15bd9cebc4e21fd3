import Bytes
import ClusterMetadata

extension Draft {
    /// The cluster's mark; if it has none, a new one for the next record.
    mutating func drawBirth() -> ClusterBirth {
        image.birth ?? ClusterBirth(id: .random(using: &random), offset: offsetOfNextRecord)
    }
}
