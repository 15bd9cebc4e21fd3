/// What the memory of a broker goes to: the table of the accounts of its ``MemoryLedger``.
///
/// The metrics page and docs/reference/metrics.md come from it.
package enum MemoryAccount: Int, CaseIterable, Sendable {
    case requests, waits, fetches, replies
    case work, decompression
    case buffers, tails, sessions, cleaner
    case groups, transactions, metadata, shares

    /// What is entered in it.
    package var summary: String {
        switch self {
        case .requests: "requests that are incomplete or have not begun"
        case .waits: "waiting requests, except Fetch"
        case .fetches:
            "partitions of waiting Fetch requests, and those that a connection keeps for its next one"
        case .replies: "unsent replies, without the records that the kernel sends from files"
        case .work: "the large request that is being served, decoded, and its reply"
        case .decompression: "the large batch that is being checked, decompressed"
        case .buffers: "buffers that event loops keep for a few seconds to use them again"
        case .tails: "the newest records of logs, which the journal has and their segments lack"
        case .sessions: "fetch sessions"
        case .cleaner: "tables of keys and buffers of compaction"
        case .groups: "groups, their members and their committed offsets"
        case .transactions: "transactional ids and the partitions of their transactions"
        case .metadata: "topics, partitions, settings and quotas"
        case .shares: "share sessions, and the state of the records that share groups consume"
        }
    }

    /// Whether it counts as memory in flight, which decides whether sockets are read.
    package var isInFlight: Bool {
        switch self {
        case .requests, .waits, .replies: true
        case .fetches, .work, .decompression, .buffers, .tails, .sessions, .cleaner, .groups,
            .transactions,
            .metadata, .shares:
            false
        }
    }

    /// The divisor that gives the account's share of the state ceiling; nil if its memory is not lasting state.
    package var shareOfState: Int? {
        switch self {
        case .groups, .transactions, .shares: 4
        case .metadata: 2
        case .requests, .waits, .fetches, .replies, .work, .decompression, .buffers, .tails,
            .sessions,
            .cleaner:
            nil
        }
    }
}
