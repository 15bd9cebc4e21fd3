import ClusterMetadata
import KafkaProtocol
import RecordText

/// A record of a dead-letter topic, with the headers of KIP-1191.
///
/// Whoever may write that topic can forge them.
struct DeadLetter {
    let record: PrintedRecord

    private static let prefix: String = "__dlq.errors."

    /// The value of a header, by the last word of its name.
    subscript(name: String) -> String? {
        record.headers.last { $0.name == Self.prefix + name }?.value.map {
            String(decoding: $0, as: UTF8.self)
        }
    }

    /// Where the record was given up; nil unless the headers name a place.
    var origin: (topic: String, partition: Int32, offset: Offset)? {
        guard let topic = self["topic"], TopicName.validationError(about: topic) == nil,
            let partition = self["partition"].flatMap({ Int32($0) }),
            let offset = self["offset"].flatMap({ Int64($0) })
        else { return nil }
        return (topic, partition, Offset(rawValue: offset))
    }

    var ownHeaders: [(name: String, value: [UInt8]?)] {
        record.headers.filter { !$0.name.utf8.starts(with: Self.prefix.utf8) }
    }

    /// Whether it holds the record, and does not only say where that is.
    var isCopy: Bool { record.key != nil || record.value != nil || !ownHeaders.isEmpty }
}
