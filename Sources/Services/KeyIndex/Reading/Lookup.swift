import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
import Filtering
import KafkaMessages
import KafkaProtocol
import KeyValueStores
import SchemaFormats
import SchemaRegistry
import ServiceMessages
import ServiceToolkit

/// A LookUpKeys request for partitions that this broker leads, from its first try to its answer.
struct Lookup {
    enum Stop: Error {
        /// Another try may succeed.
        case later
        /// It may succeed once the indexer has written the omitted ``IdentityPostings``.
        case lacksPostings
        case refused(ErrorCode, String)
        case store(KeyValueStoreError)

        init(_ error: ReadError, in source: Source) {
            self =
                error.isRetriable
                ? .later
                : .refused(.kafkaStorageError, "partition \(source.mark.partition): \(error.cause)")
        }
    }

    struct Source {
        let replica: Replica
        let log: StableRecords
        let mark: PartitionCheckpoint
        /// The entries whose keys it does not have are moved keys of a rescaling.
        let keyFilter: PartitionKeyFilter?
    }

    let request: LookUpKeysRequest
    /// Whether ``MarkerWait`` has waited for this lookup; a reader of changes goes by offsets, and needs no wait.
    var hasMarkers: Bool
    /// Whether the last try has failed for want of ``revision``.
    private(set) var needsRegistry: Bool = false
    /// The registry's revision after the lookup began, or why it is not known.
    var revision: Result<Int, RegistryResponse>?
    /// The last stable offsets at the first try, in the order of the request.
    private var goals: [Offset] = []
    /// What was acknowledged at the first try, in the partitions where some of it lay behind an open transaction.
    private var earlyGoals: [Int32: WrittenRecords] = [:]
    /// Such a partition, if the last try has lacked its entries.
    private var blocked: Int32?
    private var response: LookUpKeysResponse = LookUpKeysResponse()

    /// A lookup fails at once if the index lacks more offsets, because waiting for its build would take too long.
    static let maxLag: Int64 = 200_000

    init(_ request: LookUpKeysRequest) {
        self.request = request
        hasMarkers = request.asksForChanges
    }

    /// Returns the response, or nil if the index or the tier is not ready yet.
    ///
    /// Without `mayBlock` it reads no log. The `last` attempt always returns a response.
    mutating func attempt(
        _ context: IndexContext?, on broker: BrokerCore, mayBlock: Bool, last: Bool = false
    ) -> LookUpKeysResponse? {
        let view = context?.store.view ?? IndexStore.View()
        (needsRegistry, blocked) = (false, nil)
        defer { response = LookUpKeysResponse() }
        do throws(Stop) {
            let image: MetadataImage = broker.image
            guard let topic = image.topics[request.topic] else {
                throw .refused(.unknownTopicOrPartition, "it does not exist")
            }
            let job: TableJob = TableJob(.index, of: topic)
            if let pause = broker.jobs.pause(of: job, in: image)
                ?? broker.jobs.pauseOfRows(in: topic, image)
            {
                throw .refused(.kafkaStorageError, pause)
            }
            try broker.jobs.run(job) { () throws(Stop) in
                try read(topic, view, context, on: broker, mayBlock: mayBlock)
            }
            guard context?.store.view.generation == view.generation else { throw .later }
            context?.count(.lookups, Int64(response.answeredKeys))
            return response
        } catch {
            switch error {
            case .refused(let code, let reason): return refusal(code, reason)
            case .store(let failure): context?.store.report(failure, inGeneration: view.generation)
            case .lacksPostings:
                if let topic = broker.image.topics[request.topic] {
                    context?.store.requirePostings(of: topic.id)
                }
            case .later: break
            }
            guard last else { return nil }
            if let blocked {
                return refusal(
                    .requestTimedOut,
                    "partition \(blocked) has too many records behind an open transaction, which `strom txn producers \(request.topic)` shows"
                )
            }
            return response.partitions.contains { $0.nextOffset < $0.endOffset }
                ? refusal(.offsetNotAvailable, "its index is being built")
                : refusal(.requestTimedOut, "its index or its records could not be read in time")
        }
    }

    func refusal(_ code: ErrorCode, _ reason: String) -> LookUpKeysResponse {
        LookUpKeysResponse(
            errorCode: code.rawValue, errorMessage: reason, partitions: response.partitions,
            isRebuiltAfterMoves: response.isRebuiltAfterMoves)
    }

    private mutating func read(
        _ topic: TopicImage, _ view: IndexStore.View, _ context: IndexContext?,
        on broker: BrokerCore, mayBlock: Bool
    ) throws(Stop) {
        try check(partitionCount: topic.partitions.count)
        guard let index = topic.definition.index else {
            throw .refused(.invalidConfig, "it has no index")
        }
        let checkpoint: IndexCheckpoint =
            view.topics[topic.id].flatMap { $0.index == index ? $0 : nil } ?? IndexCheckpoint(index)
        let terms = try terms(in: checkpoint)
        if view.store == nil, let failure = view.failure {
            throw .refused(
                .kafkaStorageError, "the index of broker \(broker.nodeID) fails: \(failure)")
        }
        response.partitionCount = Int32(topic.partitions.count)
        let sources = try sources(
            of: topic, checkpoint, isOpen: view.store != nil, context, on: broker)
        guard let store = view.store else { throw .later }
        guard !request.asksForChanges else {
            guard mayBlock else { throw .later }
            try ChangeSearch(request, sources[0], checkpoint, now: broker.wallTime).read(
                IndexKeys(topic.id), store, into: &response)
            // The sweep may have removed links meanwhile.
            let now: PartitionCheckpoint? = context?.store.view.topics[topic.id]?.partitions[
                request.partitions[0]]
            guard now?.firstChange == sources[0].mark.firstChange else { throw .later }
            return
        }
        try check(checkpoint.schemas)
        response.knowsSpellings = true
        response.hasSchemaKeys = checkpoint.schemas.hasKeys
        var layout: KeyLayout = checkpoint.layout(inPartitions: topic.partitions.count)
        if topic.isRescaled, let hash = topic.keyFilter(of: 0)?.partitioner {
            layout.partitioners = [hash]
        }
        response.keyLayout = layout.bytes
        let search = StoreSearch(
            request: request, store: store, keys: IndexKeys(topic.id), sources: sources,
            terms: terms, schemas: checkpoint.schemas, encoding: layout.encoding,
            omittedFrame: checkpoint.identityPostings.omittedFrame, mayBlock: mayBlock
        )
        if request.countsUndecodable, let searchedPart {
            guard mayBlock else { throw .later }
            response.undecodableCount = Int32(try search.countUndecodable(in: searchedPart))
        }
        try request.limit > 0 ? search.list(into: &response) : search.find(into: &response)
    }

    private func check(partitionCount: Int) throws(Stop) {
        let limit = LookUpKeysRequest.maxKeys
        let size = WantedKey.maxWholeBytes
        guard request.keys.count <= limit, 0...limit ~= Int(request.limit),
            request.keys.allSatisfy({ $0.key.count <= size || $0.key.count == size + 32 })
        else {
            throw .refused(
                .invalidRequest, "a lookup has at most \(limit) keys of at most \(size) bytes")
        }
        guard !request.field.isEmpty || request.term.count <= size else {
            throw .refused(.invalidRequest, "a prefix has at most \(size) bytes")
        }
        guard request.moreTerms.count < limit,
            request.keys.allSatisfy({ 0...request.moreTerms.count ~= Int($0.termIndex) }),
            !request.asksForChanges || request.partitions.count == 1
        else {
            throw .refused(.invalidRequest, "its terms or its partitions do not fit the question")
        }
        guard request.partitions.count <= partitionCount,
            request.partitions.allSatisfy({ $0 < partitionCount })
        else {
            throw .refused(.notLeaderOrFollower, "it has fewer partitions")
        }
    }

    private func terms(in checkpoint: IndexCheckpoint) throws(Stop) -> [[[UInt8]]]? {
        guard !request.field.isEmpty else { return nil }
        guard let field = checkpoint.fields.firstIndex(where: { $0.name == request.field }) else {
            throw .refused(
                .invalidConfig,
                "it has no index on this field, only on \(checkpoint.index.setting.prefix(1000))")
        }
        return ([request.term] + request.moreTerms.map(\.term)).map { text in
            FieldTerm.all(matching: text).map { IndexKeys.term($0, ofField: field) }
        }
    }

    /// The part of the records in which it looks for a field.
    private var searchedPart: RecordPart? {
        request.field.hasPrefix("value.") ? .value : request.field.hasPrefix("key.") ? .key : nil
    }

    /// Whether it asks for more than a reindexing of keys leaves intact.
    private var needsIdentities: Bool {
        request.asksForChanges
            || request.keys.contains {
                !$0.identity.isEmpty || $0.key.count > WantedKey.maxWholeBytes
            }
    }

    /// Throws unless the indexer has seen each change of the registry that came before the lookup, and could matter.
    ///
    /// A new version changes no key's identity, so keys depend only on schemas that were missing.
    private mutating func check(_ schemas: UsedSchemas) throws(Stop) {
        guard !schemas.fingerprints.isEmpty else { return }
        let readsSchemas =
            searchedPart.map { part in schemas.fingerprints.keys.contains { $0.part == part } }
            ?? false
        guard readsSchemas || schemas.missingCount(of: .key) > 0 && needsIdentities else { return }
        switch revision {
        case nil:
            needsRegistry = true
            throw .later
        case .success(let revision):
            guard let seen = schemas.revision, seen >= revision else { throw .later }
        case .failure(let answer):
            guard readsSchemas else { return }
            throw .refused(
                .requestTimedOut, "the schema registry is not available: \(answer.message)")
        }
    }

    /// Throws unless the index has all that was stable at the first try, or with `seesAllWrites` all that was acknowledged.
    private mutating func sources(
        of topic: TopicImage, _ checkpoint: IndexCheckpoint, isOpen: Bool, _ context: IndexContext?,
        on broker: BrokerCore
    ) throws(Stop) -> [Source] {
        var sources: [Source] = []
        var lag: Int64 = 0
        lazy var decided = MarkerWait.decidedProducers(ifAllAreOn: broker)
        let input: TopicImage? = request.seesAllWrites ? broker.image.awaitedInput(of: topic) : nil
        sources.reserveCapacity(request.partitions.count)
        goals.reserveCapacity(request.partitions.count)
        response.partitions.reserveCapacity(request.partitions.count)
        for (place, partition) in request.partitions.enumerated() {
            var mark = checkpoint.partitions[partition]
            guard let replica = broker.replica(of: topic.id, partition),
                let log = replica.stableRecords(
                    since: mark?.anchor ?? PartitionCheckpoint.noAnchor),
                log.isLeading,
                request.asksForChanges || !broker.mayBeSucceeded(in: partition, of: topic)
            else {
                throw .refused(
                    .notLeaderOrFollower, "the leader of partition \(partition) is changing")
            }
            if mark?.continues(in: log) == true { mark?.follow(log) } else { mark = nil }
            if !request.seesAllWrites { mark?.early = nil }
            if !hasMarkers, log.end < log.anchor.nextOffset {
                // A marker may have come between the look at the log and the one at the coordinators.
                guard let decided, replica.written.undecided == log.written.undecided,
                    !log.written.lacksMarkers(of: decided, before: log.anchor.nextOffset)
                else { throw .later }
            }
            if !hasMarkers, let input {
                guard let changes = broker.replica(of: input.id, partition)?.leadingRecords,
                    changes.written.undecided.isEmpty, changes.written.end <= log.end
                else { throw .later }
            }
            if goals.count == place {
                goals.append(min(log.end, ChangeSearch.goal(of: request)))
                if request.seesAllWrites, log.end < log.written.end {
                    earlyGoals[partition] = log.written
                }
            }
            var next = mark?.next ?? log.start
            if next < min(goals[place], log.end), replica.evictsEarly {
                response.isRebuiltAfterMoves = true
            }
            if let rest = mark?.toReindex, !rest.isEmpty,
                searchedPart != nil || checkpoint.reindexesKeys && needsIdentities
            {
                next = rest.lowerBound
                mark = nil
            }
            let goal = min(goals[place], log.end)
            let progress: LookUpKeysResponse.Partitions = .init(
                index: partition, startOffset: log.start.rawValue, nextOffset: next.rawValue,
                endOffset: max(next, goal).rawValue)
            response.partitions.append(progress)
            lag += progress.endOffset - progress.nextOffset
            if let written = earlyGoals[partition], next >= goal, next < written.end,
                mark?.early?.cover(written) != true
            {
                blocked = partition
            } else if let mark, next >= goal {
                sources.append(
                    Source(
                        replica: replica, log: log, mark: mark,
                        keyFilter: topic.keyFilter(of: partition)))
            } else if let problem = context?.problem(of: "\(request.topic)-\(partition)") {
                throw .refused(.kafkaStorageError, problem)
            }
        }
        // The checkpoint is unknown until the store is open.
        guard lag <= Self.maxLag || !isOpen else {
            throw .refused(.offsetNotAvailable, "its index is being built")
        }
        guard sources.count == request.partitions.count else { throw .later }
        return sources
    }
}
