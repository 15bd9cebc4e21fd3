import Bytes
import Iceberg
import KafkaMessages
import Syscalls
import Telemetry

/// The erasures that a committer was asked for; they run one after the other, and are logged without their conditions.
final class Erasures: Sendable {
    private struct State {
        var waiting: [Erasure] = []
        /// The last results, for the clients that ask again.
        var results: [(id: Uuid, response: AskLakeResponse)] = []
    }

    private let state = Lock(State())

    /// This bounds the memory of both lists.
    private static let maxCount: Int = 32

    var isEmpty: Bool { state.withLock { $0.waiting.isEmpty } }

    /// Returns whether the deletion is new.
    func add(_ request: AskLakeRequest.Deletion, to table: String, in lake: Lake) throws -> Bool {
        let isNew: Bool = try state.withLock { state in
            guard !(state.waiting.map(\.request.id) + state.results.map(\.id)).contains(request.id)
            else { return false }
            guard state.waiting.count < Self.maxCount else {
                throw LakeError.transient("too many deletions wait for the table")
            }
            state.waiting.append(Erasure(request))
            return true
        }
        if isNew, !request.isDryRun {
            lake.context.log.info(
                "erasing rows",
                ["table": table, "erasure": request.id.hyphenated, "principal": request.principal])
        }
        return isNew
    }

    /// Returns the result of a deletion that has ended; a failure is forgotten then, so that the client can try again.
    func result(of id: Uuid) -> AskLakeResponse? {
        state.withLock { state in
            defer { state.results.removeAll { $0.id == id && $0.response.fault != nil } }
            return state.results.first { $0.id == id }?.response
        }
    }

    /// Does a piece of the first erasure; a failure ends it, and goes to its client.
    func proceed(
        in lake: Lake, until mustYield: @escaping () -> Bool, _ draft: () throws -> TableDraft
    ) async throws {
        guard var erasure = state.withLock({ $0.waiting.first }) else { return }
        var response = AskLakeResponse()
        do {
            guard let reports = try await erasure.proceed(with: draft(), in: lake, until: mustYield)
            else {
                return state.withLock { [erasure] in $0.waiting[0] = erasure }
            }
            response.deletions = reports
        } catch let error as LakeError {
            response = AskLakeResponse(error)
        } catch let error as TableError {
            response = AskLakeResponse(LakeError(error))
        }
        let id: Uuid = erasure.request.id
        if !erasure.request.isDryRun { log(response, of: id.hyphenated, to: lake.context.log) }
        state.withLock { [response] in
            $0.waiting.removeFirst()
            $0.results = $0.results.suffix(Self.maxCount - 1) + [(id, response)]
        }
    }

    private func log(_ response: AskLakeResponse, of id: String, to log: Log) {
        // The reason may quote the condition.
        if let fault = response.fault {
            log.warning("an erasure has failed", ["erasure": id, "error": "\(fault.code)"])
        }
        for report in response.deletions {
            log.info(
                "erased rows",
                [
                    "table": report.table, "erasure": id,
                    "rows": "\(report.rows + report.hiddenRows)",
                ])
        }
    }
}
