import ClusterBroker

extension Endpoint {
    /// Reading topics as tables, for Flink, Spark and Python.
    static var tables: [Endpoint] {
        let cache: ColumnsCache = ColumnsCache()
        let read: [String] = ["topicId", "columns", "filter", "badRecords", "twins"]
        let paged: [String] =
            read + [
                "from", "to", "changes", "snapshotOffset", "logVersion", "origin", "maxWaitMs",
                "lostOffsets",
            ]
        return [
            Endpoint(
                "GET", "/topics/{topic}/table", query: ["topicId", "time", "statistics"],
                lane: .rows
            ) {
                .json(try TableDescription(OpenTable($0, cache)).json())
            },
            Endpoint(
                "GET", "/topics/{topic}/partitions/{partition}/rows", query: paged, lane: .rows
            ) {
                try PartitionRows(OpenTable($0, cache)).answer()
            },
            Endpoint(
                "POST", "/topics/{topic}/lookups", query: read, lane: .lookups, changes: false,
                isQuick: true
            ) {
                if $0.request.body.count > RowLookup.quickBytes { try $0.requireThread() }
                return try RowLookup(OpenTable($0, cache)).answer()
            },
            Endpoint(
                "POST", "/topics/{topic}/places", query: ["topicId"], lane: .lookups, changes: false
            ) {
                .json(try KeyPlacer(OpenTable($0, cache)).json())
            },
        ]
    }
}
