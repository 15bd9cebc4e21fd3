import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaMessages
import KafkaProtocol
import SchemaService
import Syscalls

/// The state of a batch's schema validation, which matters only if its topic has validation turned on.
enum SchemaCheck {
    case unjudged
    /// An earlier batch of the request awaits validation; this one must not overtake it in the same partition.
    case behindOthers
    /// The validator has checked the batch; the refusal is nil if the batch has passed.
    case judged(ProduceRefusal?)

    /// Returns the schemas that the records must use to be appended at once; nil if the batch is validated already.
    ///
    /// - Throws: a refusal that ``ProduceRefusal/awaitsVerdict``.
    func known(to replica: Replica, _ validation: SchemaValidation, in loop: LoopContext)
        throws(ProduceRefusal) -> KnownSchemas?
    {
        if case .judged = self { return nil }
        guard case .unjudged = self,
            let known = loop.validator?.known(in: replica.topicID, validation)
        else { throw ProduceRefusal(RecordBatchError.unknownSchema) }
        return known
    }
}

/// The batches of a Produce that wait for the ``SchemaValidator``; the others of the request are appended already.
final class BatchesAwaitingSchemas {
    struct Batch {
        /// The partition's entry of the request, whose record range now refers to the copy in `check`.
        let partition: ProduceRequest.TopicData.PartitionData
        let named: ProduceRequest.TopicData
        let topic: TopicImage
        let position: Produce.BatchPosition
        let check: BatchCheck
        fileprivate let verdict: Answer<BatchCheck.Verdict>
    }

    let deadline: Instant
    private var batches: [Batch] = []
    /// The approximate memory of the batches: their bytes, plus 1 KiB each for bookkeeping.
    private(set) var byteCount: Int = 0
    /// The number of leading batches that have been validated.
    private var judgedCount: Int = 0
    /// The number of leading batches that were taken for their logs.
    private var takenCount: Int = 0

    init(in loop: LoopContext) {
        deadline = loop.now.advanced(byMilliseconds: SchemaValidator.timeoutMs)
    }

    /// Copies a batch out of its frame, and gives it to the validator.
    func add(
        _ asked: ProduceRequest.TopicData.PartitionData, of named: ProduceRequest.TopicData,
        in frame: RawSpan, to replica: Replica, _ topic: TopicImage,
        at position: Produce.BatchPosition,
        _ context: RequestContext
    ) {
        guard case .inFrame(let range) = asked.records else {
            preconditionFailure("a missing batch is refused")
        }
        let verdict = Answer<BatchCheck.Verdict>(to: context.loop)
        let configuration = replica.configuration
        let check = BatchCheck(
            frame.extracting(range), for: topic,
            of: context.image.mergedTable(of: topic.name).flatMap { context.image.topics[$0] }
                ?? topic,
            configuration.validation, mergedInto: configuration.checkingTable(in: context.image),
            decodedBy: configuration.checkedRows(in: context.image),
            keyedBy: configuration.keyedTable(in: context.image),
            maxExpandedBytes: BatchRules(configuration, in: context).maxExpandedBytes
        ) { verdict.give($0) }
        var partition = asked
        partition.records = .inFrame(0..<range.count)
        batches.append(
            Batch(
                partition: partition, named: named, topic: topic, position: position, check: check,
                verdict: verdict))
        byteCount += range.count + 1024
        context.loop.validator?.begin(check)
    }

    var watched: [ObjectIdentifier] {
        judgedCount < batches.count ? [ObjectIdentifier(batches[judgedCount].verdict)] : []
    }

    /// Whether all batches have their verdicts, or the time for them is up.
    func isJudged(in loop: LoopContext) -> Bool {
        while judgedCount < batches.count, batches[judgedCount].verdict.current != nil {
            judgedCount += 1
        }
        return judgedCount == batches.count || loop.isDue(deadline)
    }

    /// Whether all batches were taken.
    var isTaken: Bool { takenCount == batches.count }

    /// Takes the next batch for its log.
    func takeNext() -> Batch? {
        guard !isTaken else { return nil }
        takenCount += 1
        return batches[takenCount - 1]
    }
}

extension BatchesAwaitingSchemas.Batch {
    /// The error for the producer; nil if the batch has passed.
    ///
    /// The refusal is also logged, without the contents of the records.
    func refusal(in context: RequestContext) -> ProduceRefusal? {
        switch verdict.current ?? .undecided("The schemas could not be checked in time.") {
        case .passed: return nil
        case .refused(let error):
            warn("refusing records that fail schema validation", in: context)
            return refusal(error)
        case .unfit(let problems, let reason):
            var refusal: ProduceRefusal = refusal(.records(problems))
            refusal.misfit = reason
            return refusal
        case .undecided(let reason):
            warn("records cannot be validated. \(reason)", in: context)
            // Producers send the batch again after this code, and know that nothing was stored.
            var refusal = ProduceRefusal(ErrorCode.notEnoughReplicas)
            refusal.message = reason
            return refusal
        }
    }

    private func refusal(_ error: RecordBatchError) -> ProduceRefusal {
        var refusal = ProduceRefusal(error)
        // Many clients show only the message and not the per-record errors, so it repeats the first of those.
        if let first = error.problems.first {
            refusal.message = "Record \(first.index) of the batch is invalid. \(first.message)"
        }
        return refusal
    }

    private func warn(_ message: String, in context: RequestContext) {
        context.loop.warnings.warn(
            about: "\(message) \(topic.name)", now: context.loop.now, message,
            ["topic": topic.name, "peer": "\(context.connection.peerAddress)"])
    }
}

extension TopicConfiguration {
    /// The merged table that checks this topic's records as its changes, if there is one.
    fileprivate func checkingTable(in image: MetadataImage) -> TopicDefinition? {
        guard let name = definition.mergeInput?.table, let table = image.topics[name]?.definition
        else { return nil }
        return table.checksChanges(atLevel: image.clusterVersion) ? table : nil
    }

    /// The settings by which a created table must be able to decode this topic's records, if there is one.
    fileprivate func checkedRows(in image: MetadataImage) -> LakeTableConfiguration? {
        guard let input = definition.mergeInput else { return definition.checkedRows }
        return image.topics[input.table]?.definition.checkedRows
    }

    /// The keyed table whose rows this topic's records are, or whose changes.
    fileprivate func keyedTable(in image: MetadataImage) -> TopicDefinition? {
        guard let input = definition.mergeInput else { return isKeyed ? definition : nil }
        return image.topics[input.table]?.definition
    }

    /// What the validator must check in this topic's records; nil for nothing.
    ///
    /// Only an input needs the image, which is costly to pass for each request.
    func neededValidation(in loop: LoopContext) -> SchemaValidation? {
        var needed: SchemaValidation = validation
        if definition.mergeInput == nil {
            needed.checksRows = definition.checkedRows != nil
        } else {
            let image: MetadataImage = loop.image
            needed.checksRows =
                checkingTable(in: image) != nil || checkedRows(in: image) != nil
                || keyedTable(in: image)?.checkedKeyForm != nil
        }
        return needed.isOn || needed.checksRows ? needed : nil
    }
}
