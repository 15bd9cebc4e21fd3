import Bytes
import ClusterMetadata

extension Draft {
    /// Returns the ``ClusterIncarnation``, or draws a random one for the next record if the cluster has none.
    mutating func drawBirth() -> ClusterIncarnation {
        image.birth ?? ClusterIncarnation(id: .random(using: &random), offset: offsetOfNextRecord)
    }
}
