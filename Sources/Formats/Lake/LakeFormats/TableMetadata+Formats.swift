import Encoding
import Iceberg
import Parquet

extension TableMetadata {
    /// Grows whenever the columns change, because a table with these formats only gains fields with new ids.
    var highestLeafId: Int { Leaf.all(of: fields).map(\.id).max() ?? 0 }

    /// The topic's id and the offsets, which each format's commits carry.
    var position: [(String, JSON)] {
        [Self.topicIdName, Self.offsetsName].compactMap { name in
            properties[name].map { (name, .string($0)) }
        }
    }
}

extension FormatObject {
    init(name: String, text: String) {
        self.init(name: name, bytes: Array(text.utf8))
    }

    init(deleting name: String) {
        self.init(name: name, bytes: nil)
    }
}
