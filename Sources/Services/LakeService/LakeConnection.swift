import KafkaMessages
import ServiceMessages

/// The connection over which a request goes to another broker.
///
/// A broker answers the requests of one connection in order. So quick requests get other connections than slow ones.
enum LakeConnection {
    /// Requests that need no disk.
    case quick
    /// Requests that read a log, and that no flush waits for.
    case background
    /// Writes that a flush waits for.
    case urgentWrites
    /// Commands that are forwarded to a committer.
    case commands(shard: Int)
    /// Writes with an extended timeout; a request queued after one would time out and close their shared connection.
    case longWrites(shard: Int)

    /// Tables are spread over so many shards by their names, so that a slow table delays only some of the others.
    private static let shards = 4

    init(for request: AskLakeRequest) {
        let shard: Int = request.table.utf8.reduce(0) { ($0 + Int($1)) % Self.shards }
        switch LakeOperation(rawValue: request.question) {
        case .listOffsets, .precheck: self = .quick
        case .offsets, .values, .keys, .sample: self = .background
        case .write, .upsert:
            let isLong: Bool = request.timeoutMs > Lake.firstWriteTimeoutMs
            self =
                isLong
                ? .longWrites(shard: shard) : request.order.isUrgent ? .urgentWrites : .background
        case .status, .flush, .verify, .drop, .settle, .delete, .retiredKeys, .hide, .matches, nil:
            self = .commands(shard: shard)
        }
    }

    /// A number that no other connection has.
    var number: Int {
        switch self {
        case .quick: 0
        case .background: 1
        case .urgentWrites: 2
        case .commands(let shard): 3 + shard
        case .longWrites(let shard): 3 + Self.shards + shard
        }
    }
}
