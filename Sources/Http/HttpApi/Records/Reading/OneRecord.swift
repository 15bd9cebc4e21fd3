import ClusterBroker
import KafkaClient
import KafkaProtocol
import RecordScanning
import RecordText
import SchemaFormats

/// A record that is named by its partition and its offset.
struct OneRecord {
    private let call: ApiCall
    private let query: RecordQuery
    private let partition: Int32
    private let offset: Offset

    init(_ call: ApiCall) throws {
        guard let partition = Int32(call.parameters[1]), let offset = Int64(call.parameters[2])
        else {
            throw ApiError(400, "the partition and the offset must be numbers")
        }
        self.call = call
        self.partition = partition
        self.offset = Offset(rawValue: offset)
        query = try RecordQuery(call, cuts: false)
    }

    func json() throws -> HttpAnswer {
        HttpAnswer(
            200, type: "application/json",
            try find { try query.writer.text(of: $1, at: $0, in: partition) })
    }

    func attachment() throws -> HttpAnswer {
        let name = call.parameters[3]
        guard let part = RecordPart(rawValue: name) else {
            throw ApiError(404, "the part must be key or value")
        }
        guard !query.masks.contains(where: { $0.first == name }) else {
            throw ApiError(
                403, "strom.api.masked.fields applies to the \(name)s of this topic",
                advice: "Read the record as JSON.")
        }
        let bytes = try find { _, record in
            guard let stored = record.bytes(of: part) else {
                throw ApiError(404, "the \(name) is null")
            }
            try call.hold(stored.byteCount)
            return stored.array
        }
        var answer = HttpAnswer(200, type: "application/octet-stream", bytes)
        answer.headers.append(
            (
                "Content-Disposition",
                "attachment; filename=\"\(query.topic)-\(partition)-\(offset).\(name)\""
            ))
        return answer
    }

    private func find(_ read: (RecordPosition, borrowing Record) throws -> [UInt8]) throws
        -> [UInt8]
    {
        // Who names an offset gets its record, with a mark if that is not committed.
        let source = try query.source(by: call.client, usual: .readUncommitted)
        try source.leaders.check(partition)
        var found: [UInt8]?
        try source.find(offset, in: partition) { found = try read($0, $1) }
        guard let found else {
            throw ApiError(
                404, "partition \(partition) of \(query.topic) has no record at offset \(offset)")
        }
        return found
    }
}
