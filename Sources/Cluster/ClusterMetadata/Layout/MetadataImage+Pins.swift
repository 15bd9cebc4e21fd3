package import Bytes
import Configuration

extension MetadataImage {

    /// The ids of the topics whose replicas only a reassignment that names them may move, in ascending order.
    package var pinnedTopics: [Uuid] { topics.all.filter(\.definition.isPinned).map(\.id).sorted() }
}
