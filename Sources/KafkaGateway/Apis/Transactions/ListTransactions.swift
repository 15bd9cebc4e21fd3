import ClusterBroker
import ClusterMetadata
import ClusterTransactions
package import KafkaMessages
package import KafkaProtocol
import Syscalls

/// ListTransactions (key 66): the transactional ids that this broker coordinates (T-19, KIP-664).
///
/// - v1: those whose transaction has run for so long (KIP-994)
/// - v2: by a pattern of their names (KIP-1152)
///
/// With Strom's tag `EndingIn`, a broker asks for the decided transactions of some partitions of `__transaction_state`.
package enum ListTransactions: Api {
    package static let key = ApiKey.listTransactions
    package static let versions: ClosedRange<Int16> = 0...2

    package static func begin(
        _ request: ListTransactionsRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        var response = ListTransactionsResponse()
        // Tools ask every broker, and would count the transactions of a virtual broker twice.
        guard context.connection.relay == nil else { return .reply(context.reply(response)) }
        let known = Set(Transaction.State.allCases.map(\.name))
        response.unknownStateFilters = request.stateFilters.filter { !known.contains($0) }
        guard let wanted = Wanted(request, now: context.loop.wallTime) else {
            response.errorCode = ErrorCode.invalidRegularExpression.rawValue
            return .reply(context.reply(response))
        }
        do throws(TransactionError) {
            let rows: [ListTransactionsResponse.TransactionStates]? =
                try request.endingIn.isEmpty
                ? found(wanted, in: context)
                : context.broker.transactions.ending(in: request.endingIn).map(row)
            response.transactionStates = rows ?? []
            if rows == nil { response.errorCode = ErrorCode.requestTimedOut.rawValue }
        } catch {
            response.errorCode = error.code.rawValue
        }
        return .reply(context.reply(response))
    }

    /// A large pattern and long ids could take hours, and other requests and a stop would wait for the worker.
    private static let maxSearchMs: Int64 = 2000

    /// Returns nil if the search has taken too long.
    private static func found(
        _ wanted: borrowing Wanted, in context: RequestContext
    ) throws(TransactionError) -> [ListTransactionsResponse.TransactionStates]? {
        let clock: @Sendable () -> Instant = context.broker.core.clock
        let end: Instant = clock().advanced(byMilliseconds: maxSearchMs)
        var isLate: Bool = false
        var rows: [ListTransactionsResponse.TransactionStates] = []
        for transactions in context.broker.transactions.all {
            do throws(TransactionError) {
                rows += try transactions.list { id, transaction in
                    isLate = isLate || wanted.hasPattern && clock() > end
                    return !isLate && wanted.contains(id, transaction)
                }.map(row)
            } catch .notCoordinator {
                // This broker has just lost the partition. The other partitions are still listed.
            }
        }
        return isLate ? nil : rows.sorted { $0.transactionalId < $1.transactionalId }
    }

    private static func row(
        _ listing: TransactionListing
    ) -> ListTransactionsResponse.TransactionStates {
        var row = ListTransactionsResponse.TransactionStates()
        row.transactionalId = listing.id
        row.producerId = listing.producerID.rawValue
        row.transactionState = listing.state.name
        row.preparedTimeMs = listing.preparedTime?.rawValue ?? -1
        return row
    }
}

/// What a request asks for.
private struct Wanted: ~Copyable {
    private let states: Set<String>
    private let producerIDs: Set<Int64>
    /// The minimum duration; as in Kafka, an id that has never begun a transaction counts as running forever.
    private let durationMs: Int64
    private let expression: RegularExpression?
    private let now: Timestamp
    let hasPattern: Bool

    /// nil where the pattern cannot be read.
    init?(_ request: ListTransactionsRequest, now: Timestamp) {
        states = Set(request.stateFilters)
        producerIDs = Set(request.producerIdFilters)
        durationMs = request.durationFilter
        self.now = now
        let pattern = request.transactionalIdPattern ?? ""
        hasPattern = !pattern.isEmpty
        guard hasPattern else {
            expression = nil
            return
        }
        guard let compiled = RegularExpression(pattern) else { return nil }
        expression = consume compiled
    }

    func contains(_ id: String, _ transaction: Transaction) -> Bool {
        guard states.isEmpty || states.contains(transaction.state.name),
            producerIDs.isEmpty || producerIDs.contains(transaction.producerID.rawValue)
        else { return false }
        let began = transaction.startTime?.rawValue ?? -1
        guard durationMs < 0 || now.rawValue &- began >= durationMs else { return false }
        return switch expression {
        case nil: true
        case .some(let expression): expression.matches(id)
        }
    }
}
