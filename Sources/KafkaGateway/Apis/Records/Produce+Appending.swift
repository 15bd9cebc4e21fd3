import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterReplication
import KafkaMessages
import KafkaProtocol
import LogEngine
import SchemaService
import Syscalls

/// Appends the batches of a request, and notes the outcome of each in the response.
extension Produce.Pending {
    typealias Admission = ProducedBatch.Admission
    typealias Entry = ProduceResponse.Responses.PartitionResponses

    /// Appends what the request has for a topic, partition by partition: one that refuses keeps no
    /// other from taking its own (P-18).
    mutating func add(_ asked: ProduceRequest.TopicData, frame: inout MutableRawSpan) {
        var entries: [Entry] = context.loop.produceArrays.partitions.take()
        entries.reserveCapacity(asked.partitionData.count)
        if acks == -1, goals.isEmpty, asked.partitionData.count > 1 {
            goals.reserveCapacity(asked.partitionData.count)
        }
        let found = context.loop.find(RequestedTopic(asked, version: context.version))
        var position = Produce.BatchPosition(
            number: count, topic: response.responses.count, partition: 0)
        var admission: Admission?
        for partition in asked.partitionData {
            var entry: Entry = Entry()
            if awaitingDescriptors.isEmpty, context.loop.hasDescriptors {
                entry = add(
                    partition, of: asked, to: found, at: position, nextCheck, &admission,
                    frame: &frame
                )
            } else {
                awaitingDescriptors.append(
                    .init(partition: partition, named: asked, position: position))
            }
            entries.append(entry)
            position.number += 1
            position.partition += 1
        }
        count = position.number
        response.responses.append(
            .init(name: asked.name, topicId: asked.topicId, partitionResponses: entries))
    }

    /// The validation state of a new batch.
    private var nextCheck: SchemaCheck { awaitingSchemas == nil ? .unjudged : .behindOthers }

    /// Appends the batches that waited for descriptors, while there are some; without `mayWait`, all of them.
    ///
    /// - Returns: how many.
    mutating func addAwaitingDescriptors(frame: inout MutableRawSpan, mayWait: Bool) -> Int {
        var count: Int = 0
        for batch in awaitingDescriptors {
            guard context.loop.hasDescriptors || !mayWait else { break }
            let found = context.loop.find(RequestedTopic(batch.named, version: context.version))
            var admission: Admission?
            let entry: Entry = add(
                batch.partition, of: batch.named, to: found, at: batch.position, nextCheck,
                &admission, frame: &frame)
            response.responses[batch.position.topic].partitionResponses[batch.position.partition] =
                entry
            count += 1
        }
        awaitingDescriptors.removeFirst(count)
        return count
    }

    /// Appends the batches that have passed the validator, and refuses the others.
    mutating func addValidated(mayWait: Bool) -> Int {
        var count: Int = 0
        while context.loop.hasDescriptors || !mayWait, let batch = awaitingSchemas?.takeNext() {
            // The validator may still read its copy, and the log writes into this one.
            let copy = batch.check.bytes
            var bytes = ByteBuffer(capacity: copy.count)
            unsafe bytes.append(copy.span.bytes)
            var frame = bytes.mutableBytes
            let check = SchemaCheck.judged(batch.refusal(in: context))
            var admission: Admission?
            let entry = add(
                batch.partition, of: batch.named, to: .success(batch.topic), at: batch.position,
                check, &admission, frame: &frame)
            response.responses[batch.position.topic].partitionResponses[batch.position.partition] =
                entry
            count += 1
        }
        if awaitingSchemas?.isTaken == true { awaitingSchemas = nil }
        return count
    }

    private mutating func add(
        _ asked: ProduceRequest.TopicData.PartitionData, of named: ProduceRequest.TopicData,
        to found: Result<TopicImage, UnknownTopic>, at position: Produce.BatchPosition,
        _ schemas: SchemaCheck, _ known: inout Admission?, frame: inout MutableRawSpan
    ) -> Entry {
        var entry = Entry()
        entry.index = asked.index
        do throws(ProduceRefusal) {
            let terms = terms[position.number]
            if case .refused(let refusal) = terms { throw refusal }
            let replica = try Produce.replica(of: found, asked.index, context)
            if terms.verificationGuard != nil,
                SequencedBatch(asked, of: named, found, in: frame.bytes)?
                    .overtakes(in: context.loop) == true
            {
                throw ProduceRefusal(.outOfOrderSequenceNumber)
            }
            let admission: Admission = known ?? Admission(replica.configuration, in: context)
            if known == nil { known = admission }
            do throws(ProduceRefusal) {
                let batch = try ProducedBatch.append(
                    asked.records, in: &frame, to: replica, by: admission, acks: acks, on: terms,
                    schemas: schemas, readAt: asked.readAt, budget: &conditionBytes,
                    decompression: &decompression, context
                ) { header in
                    SequencedBatch(header, of: named, found, partition: asked.index)
                        .judge(in: context.loop)
                }
                context.loop.noteAppend(of: asked.records.byteCount, to: replica)
                context.loop.count(
                    asked.records.byteCount, of: context.connection, in: try? found.get(),
                    areRead: false)
                context.loop.sample(
                    .init(
                        bytesIn: Int64(asked.records.byteCount),
                        recordsIn: batch.end.rawValue - batch.baseOffset.rawValue),
                    of: context.connection, in: try? found.get(), asked.index)
                if context.connection.isIdempotent == nil {
                    context.connection.isIdempotent =
                        SequencedBatch(asked, of: named, found, in: frame.bytes) != nil
                }
                if context.connection.mayBeHeldBack(afterBatchOf: asked.records.byteCount) {
                    let sequenced: SequencedBatch? = .init(asked, of: named, found, in: frame.bytes)
                    context.noteLimits(
                        ofBatch: asked.records.byteCount, in: replica,
                        isIdempotent: sequenced != nil)
                }
                note(batch, in: replica, at: position, &entry)
                if admission.isInput {
                    context.charge(rowsOf: batch, asked.records.byteCount, in: replica)
                }
            } catch {
                guard error.awaitsVerdict, case .success(let topic) = found else { throw error }
                let batches = awaitingSchemas ?? BatchesAwaitingSchemas(in: context.loop)
                batches.add(
                    asked, of: named, in: frame.bytes, to: replica, topic, at: position, context)
                awaitingSchemas = batches
            }
        } catch {
            // Every refusal passes here.
            if case .success(let topic) = found { error.report(at: topic, in: context) }
            let batch: SequencedBatch? = SequencedBatch(asked, of: named, found, in: frame.bytes)
            let told: ProduceRefusal =
                batch.map { $0.note($0.soften(error, in: context), in: context.loop) } ?? error
            refuse(told, RequestedTopic(named, version: context.version), &entry)
        }
        return entry
    }

    private mutating func note(
        _ batch: AppendedBatch, in replica: Replica, at position: Produce.BatchPosition,
        _ entry: inout Entry
    ) {
        entry.baseOffset = batch.baseOffset.rawValue
        entry.logAppendTimeMs = batch.logAppendTime?.rawValue ?? -1
        entry.logStartOffset = batch.logStartOffset.rawValue
        let awaitsMark: Bool = batch.lacksMark && context.image.clusterVersion >= 5
        if awaitsMark { context.broker.inSync.requestMark(of: replica) }
        guard batch.mustAwaitCommit || awaitsMark else { return }
        goals.append(
            Goal(
                replica: replica, batch: batch, topic: position.topic, partition: position.partition
            ))
    }

    private mutating func refuse(
        _ refusal: ProduceRefusal, _ topic: RequestedTopic, _ entry: inout Entry
    ) {
        hasRefused = true
        entry.errorCode = refusal.code.rawValue
        entry.errorMessage = refusal.message
        entry.baseOffset = refusal.checkedEnd.rawValue
        entry.recordErrors = name(refusal.problems)
        nameLeader(of: topic, after: refusal.code, in: &entry)
    }

    /// Tells the client where to send the records instead (KIP-951).
    mutating func nameLeader(
        of topic: RequestedTopic, after error: ErrorCode, in entry: inout Entry
    ) {
        guard context.version >= 10,
            let leader = context.leader(
                after: error, topic, entry.index, addingTo: &response.nodeEndpoints)
        else { return }
        entry.currentLeader.leaderId = leader.id
        entry.currentLeader.leaderEpoch = leader.epoch.rawValue
    }

    /// Names records that are to blame, as many as the answer still has room for.
    private mutating func name(_ problems: [RecordProblem]) -> [Entry.RecordErrors] {
        guard context.version >= 8 else { return [] }
        let named = problems.prefix(RecordProblem.maxNamed - namedCount)
        namedCount += named.count
        return named.map { problem in
            var record = Entry.RecordErrors()
            record.batchIndex = problem.index
            record.batchIndexErrorMessage = problem.message
            return record
        }
    }
}

extension LoopContext {
    /// Whether another log may open its files, if need be after idle ones were closed.
    fileprivate var hasDescriptors: Bool {
        !descriptors.isShort || broker.disks.descriptors.relieve()
    }
}
