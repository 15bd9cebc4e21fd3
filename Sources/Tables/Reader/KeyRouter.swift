import ClusterMetadata
import Configuration
import Encoding
import Fields
import KafkaMessages
import KafkaProtocol
import KeyedTables
import LakeColumns
import RecordText
import RowPages
import ServiceMessages

/// Tells a writer the bytes and the partition of each key, so that its record replaces the one of any other producer.
///
/// A key is serialized as most keys of the topic are, and partitioned by the declared hash, or else by the commonest one.
/// Unless all keys are known to follow these two, the index is asked, and a key that it has keeps its bytes and partition.
struct KeyRouter {
    private struct Destination: Equatable {
        let partition: Int32
        let key: SerializedKey

        var json: JSON {
            .object([
                ("partition", JSON(partition)), ("key", .string(Base64.text(key.bytes))),
                ("header", JSON(key.header.map { Base64.text($0) })),
            ])
        }
    }

    private let table: OpenTable
    private let question: KeyQuestion
    private let partitioning: TopicDefinition.Partitioning

    init(_ table: OpenTable, _ question: KeyQuestion) {
        self.table = table
        self.question = question
        partitioning = table.configuration.definition.partitioning
    }

    private var declared: KeyPartitioner? { KeyPartitioner(rawValue: partitioning.rawValue) }

    func json() throws -> JSON {
        try table.loadColumns()
        // The index would reveal whether a masked key exists.
        let mayLookUp: Bool =
            try table.hasIndex && !MaskedColumns(of: table).ids.contains(RecordColumn.key.id)
        // A sample of the log says nothing about the rows that only the lake still has.
        let (forms, isComplete) = try table.keyForms(needsAudit: mayLookUp || table.mayRetireRows)
        let names: [String] = try question.names(in: table, mayBeMasked: true)
        guard table.isWholeKey(names) else {
            throw TableReadError(
                .invalidRequest,
                "by must name the whole key of topic \(table.topic.name): \(table.keyNames.joined(separator: ", "))"
            )
        }
        let serializer: TypedKeySerializer = try TypedKeySerializer(of: names, in: table, forms)
        let partitioner: KeyPartitioner = declared ?? forms.partitioner
        var byteCount: Int = 0
        var destinations: [[Destination]] = try question.values.map { values in
            guard let key = try serializer.encoding(of: values) else {
                throw TableReadError(
                    .badData,
                    "\(JSON.array(values).text.prefix(200)) is no key of topic \(table.topic.name): \(serializer.misfit)"
                )
            }
            // A key in Connect's JSON has its whole schema, and the answer has each key in several copies.
            byteCount += 8 * key.bytes.count
            try table.memory.need(byteCount, for: .page)
            return [
                Destination(
                    partition: partitioner.partition(
                        of: key.bytes, count: table.topic.partitions.count), key: key)
            ]
        }
        var afterWriting: KeyForms = forms
        afterWriting.note(nil, KeyTraits(placedBy: partitioner))
        let isUniform: Bool = afterWriting.isUniform()
        if mayLookUp, !isComplete || !isUniform { try lookUp(&destinations, by: names) }
        let guess: String =
            "the keys of topic \(table.topic.name) are encoded or partitioned in several ways, so a write may not replace "
            + "the row of its key; `strom topic repair-keys \(table.topic.name)` gives them one"
        let isGuess: Bool = !mayLookUp && !isUniform
        return .object([
            ("places", .array(destinations.map { .array($0.map(\.json)) })),
            ("warnings", .array(isGuess ? [.string(guess)] : [])),
        ])
    }

    /// For each key that has rows already, replaces the computed bytes and partition by those of its rows.
    private func lookUp(_ destinations: inout [[Destination]], by names: [String]) throws {
        let keys: [[JSON]] = destinations.map { [.string(Base64.text($0[0].key.bytes))] }
        var missed: [LakeOnlyRows.Wanted] = []
        try KeyFinder(in: table).findAtLeaders(Array(keys.enumerated()), by: ["__key"]) {
            index, found in
            if found.hits.allSatisfy({ $0.body.isEmpty }) { missed.append((index, found.hits)) }
            let usual: Destination = destinations[index][0]
            destinations[index] = ordered(live(in: found, like: usual), orElse: usual)
        }
        guard !missed.isEmpty, let lakeOnly = try LakeOnlyRows(of: table) else { return }
        for (index, positions) in try lakeOnly.find(missed, among: question.values, by: names) {
            let usual: Destination = destinations[index][0]
            destinations[index] = ordered(
                positions.map { Destination(partition: Int32($0.partition), key: usual.key) },
                orElse: usual)
        }
    }

    private func live(in found: FoundKey, like usual: Destination) -> [Destination] {
        found.hits.compactMap { hit in
            let bytes: [UInt8] = hit.key ?? usual.key.bytes
            // Of a long key in another encoding, the index has only a part.
            guard !hit.body.isEmpty, hit.key == nil || bytes.count <= WantedKey.maxWholeBytes else {
                return nil
            }
            let hasFrame: Bool = hit.key != nil && bytes.first == 0
            return Destination(
                partition: hit.partition,
                key: SerializedKey(bytes, header: hasFrame ? nil : usual.key.header))
        }
    }

    /// Puts first the bytes and the partition that the key's next record should have.
    private func ordered(_ known: [Destination], orElse usual: Destination) -> [Destination] {
        guard let first = known.first,
            declared?.partition(of: first.key.bytes, count: table.topic.partitions.count)
                ?? first.partition == first.partition
        else { return [usual] + known.filter { $0 != usual } }
        return known
    }
}

extension OpenTable {
    /// Returns how the topic's keys are serialized, and whether all of them were examined.
    func keyForms(needsAudit: Bool) throws -> (forms: KeyForms, isComplete: Bool) {
        try source.keyForms(needsAudit: needsAudit) { _ = try TableSample(of: self, logRanges()) }
    }
}
