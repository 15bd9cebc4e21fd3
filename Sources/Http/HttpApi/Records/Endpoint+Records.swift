extension Endpoint {
    /// Reading and producing records, and the produce calls of Confluent's REST Proxy.
    static var records: [Endpoint] {
        let one = "/topics/{topic}/partitions/{partition}/records/{offset}"
        return [
            Endpoint("GET", "/topics/{topic}/records", query: RecordQuery.names, pool: .scans) {
                try RecordPages.answer($0)
            },
            Endpoint(
                "POST", "/topics/{topic}/records/search",
                query: RecordQuery.names.filter { $0 != "filter" }, pool: .scans, changes: false
            ) {
                try $0.takeFilterFromBody()
                return try RecordPages.answer($0)
            },
            Endpoint("GET", one, query: RecordQuery.encodings, pool: .scans) {
                try OneRecord($0).json()
            },
            Endpoint("GET", one + "/{part}", pool: .scans) { try OneRecord($0).attachment() },
            Endpoint("POST", "/topics/{topic}/records", query: ["addToSums"], pool: .writes) {
                try Producing.answer($0)
            },
            Endpoint("POST", "/imports", query: ["timeoutMs"], pool: .writes) {
                try Producing.beginImport($0)
            },
            Endpoint("POST", "/imports/end", pool: .writes) { try Producing.endImport($0) },
            Endpoint(
                "POST", "/topics/{topic}/redrive/preview", query: RedriveCalls.names, pool: .scans,
                changes: false
            ) { try RedriveCalls.answer($0, sends: false) },
            Endpoint("POST", "/topics/{topic}/redrive", query: RedriveCalls.names, pool: .scans) {
                try RedriveCalls.answer($0, sends: true)
            },
            Endpoint("POST", "/topics/{topic}", pool: .writes, root: true) { ProxyV2.answer($0) },
            Endpoint(
                "POST", "/v3/clusters/{cluster}/topics/{topic}/records", pool: .writes, root: true
            ) {
                ProxyV3.answer($0)
            },
        ]
    }
}
