import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaProtocol
import LogEngine

/// Why a partition did not take what was produced to it.
struct ProduceRefusal: Error {
    let code: ErrorCode
    var message: String?
    /// The errors of individual records, if there are any (KIP-467).
    var problems: [RecordProblem] = []
    /// Why a created or a merged table cannot take them, with nothing of their content.
    var misfit: String?
    /// Whether the only reason is that an earlier batch of the producer may still come.
    var isDoubted = false
    /// Whether it is only put off, until the validator has judged its schemas.
    var awaitsVerdict = false
    /// How far the unfinished check of a ``WriteCondition`` has come; the answer has it as its base offset.
    var checkedEnd: Offset = .none

    init(_ code: ErrorCode) {
        self.code = code
    }

    init(writingToMerged table: String) {
        code = .policyViolation
        message =
            "The topic is a merged table, whose rows only the brokers write. Send its changes to \(table)\(MergeInput.suffix)."
    }

    var isOfMisplacedKey: Bool {
        problems.contains { if case .misplaced = $0.reason { true } else { false } }
    }

    init(_ error: RecordBatchError) {
        code = error.code
        message = error.message
        problems = error.problems
        awaitsVerdict = error == .unknownSchema
        // Many clients show only this message, and it names the setting that helps.
        if let first = problems.first, case .misplaced = first.reason { message = first.message }
    }

    init(_ error: ReplicaError) {
        code = error.code
        if case .log(.producer(.unknownProducer)) = error {
            isDoubted = true
            message = "An earlier batch of the producer may be missing. Send the batches again."
        }
        if case .log(.producer(.reusedSequence)) = error {
            message =
                "The batch has sequence numbers of a transaction that has ended. Abort this transaction, and repeat it."
        }
        if case .closed(let closure) = error { message = closure.sentence }
        if error == .policyViolation {
            message =
                "The topic is a mirror of another cluster. Write to that one, or open the topic with `strom mirror switch` or `strom mirror finish`."
        }
    }
}
