import KafkaClient
import KafkaProtocol

/// The copies that one run of a mirror feeds.
///
/// An update reads both clusters, and then writes what differs. In between it may wait for a lost primary, while a failover
/// opens the copies and an operator changes the new cluster. So each step asks between its reading and its writing whether
/// the copies are still closed. If they are, nothing that it has read comes from after a failover.
struct FedCopies {
    let target: KafkaClient
    var names: [String] = []

    /// A finish that ends the mirror opens all copies, so a few of them show it.
    private static let sampleCount: Int = 16

    /// Throws an error that passes if one has been opened; the next update decides whether the mirror goes on.
    func checkAreClosed() throws(ClientError) { try checkAreClosed(names) }

    /// The same before a topic is created, changed or deleted; its cost does not grow with the number of copies.
    func check(beforeWriting topic: String) throws(ClientError) {
        try checkAreClosed(Set(names.prefix(Self.sampleCount) + [topic]).sorted())
    }

    private func checkAreClosed(_ names: [String]) throws(ClientError) {
        let marks: ConfigBatch = try ConfigBatch([MirrorMark.flag], of: names, in: target, .new)
        guard let name = marks.found.filter({ MirrorMark($1) == nil }).keys.min() else { return }
        throw .refused(
            .inconsistentTopicId, subject: "topic \(name)", message: "it is no copy any more")
    }
}

extension ClientError {
    /// Whether an update can go on with its other topics, which it cannot after an error of ``FedCopies``.
    var concernsOneTopic: Bool {
        if case .refused(.inconsistentTopicId, _, _) = self { false } else { isAnswer }
    }
}
