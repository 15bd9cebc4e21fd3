package import KafkaProtocol

/// A partition that a fetch asks for, and from where on.
package struct FetchTarget: Sendable, Equatable {
    package var topic: RequestedTopic
    package var partition: Int32
    package var offset: Offset
    /// The leader epoch that the client knows; -1 for none (KIP-320).
    package var currentLeaderEpoch = LeaderEpoch(rawValue: -1)
    /// The epoch of the record before ``offset``; -1 for none (KIP-595).
    package var lastFetchedEpoch = LeaderEpoch(rawValue: -1)
    package var maxBytes: Int32
    /// The high watermark that a follower knows, if it wants to be told of a higher one at once (KIP-1166).
    package var highWatermark = Offset(rawValue: .max)
    /// Where a follower's own log starts; negative if it does not tell.
    package var logStartOffset: Offset = .none
    /// Where its session keeps it; -1 for none.
    var place = -1
}

/// The part of a partition's response that a session remembers, so that it can send only changes.
package struct FetchOutcome: Sendable, Equatable {
    package var highWatermark = Offset(rawValue: -1)
    package var logStartOffset = Offset(rawValue: -1)
    package var byteCount = 0
    /// Whether the client must act on it, so that every response has it.
    package var needsAction: Bool = false
    /// Whether the response has the partition; its session clears it if the client knows all this.
    package var isNews: Bool = true

    package init() {}
}
