import Encoding
package import Fields
package import KafkaProtocol
package import KeyedTables
package import RecordText
import KafkaMessages
import SchemaFormats
package import ServiceMessages

/// Chooses the partition and the bytes of a key, so that its record replaces the row that any other producer has written.
///
/// Clients differ in their hashes, and in how they lay out JSON. A key therefore goes where the topic's declared hash
/// puts it, or else the hash that explains most stored keys. A key that the index has keeps its bytes and its partition.
package struct KeyPlacer {
    /// Where the records of a key are written, and with which bytes.
    package struct Destination: Equatable {
        package let partition: Int32
        package let key: SerializedKey
        /// Whether it has an older row of the key in another spelling, which a writer of a new row must delete.
        package var isSurplus: Bool = false

        package init(partition: Int32, key: SerializedKey) {
            self.partition = partition
            self.key = key
        }
    }

    package let partitioner: KeyPartitioner
    /// Whether the keys that were examined have one encoding, and are where this hash puts them.
    package let isUniform: Bool
    private let partitionCount: Int
    private let isDeclared: Bool
    /// The layout of most keys, if they are plain JSON.
    private let layout: KeyForms.Use?

    /// `declared` is the hash of `strom.keys.partitioner`, and `forms` describes the stored keys.
    package init(partitionCount: Int, declared: KeyPartitioner?, _ forms: KeyForms) {
        self.partitionCount = partitionCount
        isDeclared = declared != nil
        partitioner = declared ?? forms.partitioner
        var afterWriting: KeyForms = forms
        afterWriting.note(nil, KeyTraits(placedBy: partitioner))
        isUniform = afterWriting.isUniform()
        layout = forms.commonest.prefix(1).first { use in
            use.form.map { $0.isJSON && $0.frame.isEmpty && $0.connect == nil } ?? false
        }
    }

    /// The warning for a writer that cannot look keys up in a topic that is not uniform.
    ///
    /// A repair would not help it: that leaves each key where its newest record is, unless the topic names a hash.
    package static func warning(about topic: String) -> String {
        "the keys of topic \(topic) are encoded or partitioned in several ways, so a write may not replace "
            + "the row of its key; after `\(commandLine("config set --topic", topic)) strom.index=key`, it finds that row"
    }

    /// Whether it gives keys in plain JSON the blanks and the order of the stored ones.
    package var hasLayout: Bool { layout != nil }

    /// Returns where a key belongs that the topic does not have yet.
    package func destination(of key: SerializedKey) -> Destination {
        Destination(partition: partition(of: unsafe key.bytes.span.bytes), key: key)
    }

    func partition(of key: RawSpan) -> Int32 {
        partitioner.partition(of: key, count: partitionCount)
    }

    /// Returns where the key of a record belongs, whose JSON gets the layout that the topic's keys have.
    package func destination(ofKeyIn record: ProducedRecord) -> Destination {
        let bytes: [UInt8] = record.key ?? []
        let usual: [UInt8]? =
            record.keyHeader == nil ? unsafe layout?.text(ofKey: bytes.span.bytes) : nil
        return destination(of: SerializedKey(usual ?? bytes, header: record.keyHeader))
    }

    /// Returns where the index has rows of a key; `usual` is where the key would belong without them.
    package func destinations(of found: FoundKey, like usual: Destination) -> [Destination] {
        let live: [Destination] = found.hits.compactMap { hit in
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
        return ordered(live, orElse: usual)
    }

    /// Puts first the bytes and the partition that the key's next record should have.
    package func ordered(_ known: [Destination], orElse usual: Destination) -> [Destination] {
        guard let first = known.first, !isDeclared || destination(of: first.key) == first else {
            return [usual] + known.filter { $0 != usual }
        }
        return known
    }
}

extension ProducedRecord {
    /// The value of the header that names the schema of its key.
    package var keyHeader: [UInt8]? { headers.last { $0.name == RecordPart.key.header }?.value }

    /// Returns the records to write for a key with these destinations: a row goes to the first, and a tombstone to all.
    package func copies(for destinations: [KeyPlacer.Destination]) -> [ProducedRecord] {
        destinations.prefix(value == nil ? .max : 1).map { destination in
            var copy: ProducedRecord = self
            copy.partition = destination.partition
            copy.key = destination.key.bytes
            guard destination.key.header != keyHeader else { return copy }
            copy.headers.removeAll { $0.name == RecordPart.key.header }
            if let header = destination.key.header {
                copy.headers.append((RecordPart.key.header, header))
            }
            return copy
        }
    }
}
