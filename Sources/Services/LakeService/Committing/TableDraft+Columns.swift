import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import Iceberg
import LakeColumns
import Parquet

extension TableColumns {
    /// The property of a table that stores its columns.
    static let propertyName = "strom.columns"

    /// Reads the columns of a property or a request.
    init(text: [UInt8]) throws(LakeError) {
        guard let columns = JSON(reading: text).flatMap({ TableColumns($0) }) else {
            throw .permanent("a broker's version of Strom cannot read the table's columns")
        }
        self = columns
    }

    /// Reads a table's columns; nil before its first commit.
    init?(of table: TableMetadata) throws(LakeError) {
        guard let text = table.properties[Self.propertyName] else { return nil }
        try self.init(text: Array(text.utf8))
    }

    /// Creates the columns of a new table.
    init(for led: LedTable) {
        self.init(
            mapping: led.settings.mapping ?? 2,
            isUpsert: led.shape.isUpsert, unwraps: led.shape.unwraps)
    }
}

extension TableDraft {
    /// The names that no new column may have.
    var takenNames: [String] {
        metadata.partitionNames + (histories.isEmpty ? [] : TableHistory.ownFields.map { $0.name })
    }

    /// Why the columns are not what the topic's settings ask for.
    func columnWarning(on broker: BrokerCore) -> String? {
        if let wanted = led.settings.mapping, wanted != columns.mapping {
            return
                "it was made with strom.lake.mapping=\(columns.mapping); set that, or drop it and begin another table"
        }
        let settings = broker.configuration(of: led.topic).validation
        let parts = [
            ("value", modes.value, settings.valueStrategy),
            ("key", modes.key, settings.keyStrategy),
        ]
        for (name, mode, strategy) in parts
        where columns.mapping > 1 && mode == .auto && !TableSchemas.follows(strategy, on: broker) {
            return "with ACLs, \(strategy.rawValue) needs strom.lake.\(name)=schema"
        }
        return nil
    }
}
