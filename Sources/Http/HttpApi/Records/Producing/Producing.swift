import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import KafkaClient
import KafkaProtocol
import RecordText

/// Produces the records of `POST /api/v1/topics/T/records`.
///
/// All records are parsed before the first one is sent, so a malformed body writes nothing. If only some records are
/// written, the status is 207.
enum Producing {
    static func answer(_ call: ApiCall) throws -> HttpAnswer {
        let topic = call.parameters[0]
        let body = try body(of: call)
        if body["records"] != nil {
            try body.refuseFields(but: [
                "records", "cursor", "start", "stopped", "progress", "unavailable", "gaps",
                "transaction",
            ])
        }
        guard let records = body.items ?? (body["records"] ?? .array([body])).items,
            records.count <= Delivery.maxRecords
        else {
            throw ApiError(400, "records must be a list of at most \(Delivery.maxRecords)")
        }
        if let index = records.firstIndex(where: RecordReader.isUncommitted) {
            throw ApiError(
                400,
                "records[\(index)] is marked as aborted or pending, and would become committed",
                advice:
                    "Read the topic without isolation=read_uncommitted, or remove the field transaction."
            )
        }
        let leaders = try TopicLeaders(forWritingTo: topic, by: call.client)
        if try !call.query.flag("addToSums"), records.contains(where: { $0["offset"] != nil }),
            let objection = call.formats(of: call.broker.image.mergedTable(of: topic) ?? topic)
                .objectionToCopies
        {
            throw ApiError(409, "\(objection). With addToSums=true they are written all the same")
        }
        let delivery = Delivery(to: leaders, call)
        let formats: TopicFormats = call.formats(of: topic)
        let reader = RecordReader(
            of: formats, keyFormat: formats.keyFormat, OwnRegistry(call).catalog)
        for (index, json) in records.enumerated() {
            do { try delivery.add(try reader.record(json)) } catch {
                throw refusal(error, of: index)
            }
        }
        delivery.followHash()
        delivery.placeKeys()
        let transaction: String? =
            body["records"] == nil ? nil : try body.field("transaction", "text", \.string)
        if let transaction {
            try ImportTransaction(transaction, for: call).send(delivery, to: leaders)
        } else {
            delivery.send()
        }
        return try answer(
            for: delivery.entries, in: delivery.transaction?.text, warning: delivery.warning,
            to: call)
    }

    /// Answers with the outcome of each record, and with the text of their import if they have one.
    ///
    /// A caller that prefers a minimal answer (RFC 7240) gets the outcomes only if a record was not written.
    static func answer(
        for entries: [Delivery.Entry], in transaction: String?, warning: String?, to call: ApiCall
    )
        throws -> HttpAnswer
    {
        if let error = entries.first?.outcome.error,
            !entries.contains(where: \.outcome.mayBeWritten)
        {
            throw refusal(error, of: 0)
        }
        let written: Int = entries.count { $0.outcome.offset != nil }
        var text: [UInt8] = Array(#"{"written":\#(written)"#.utf8)
        if written < entries.count || !call.prefersMinimalAnswer {
            text += #","records":["#.utf8
            for (index, entry) in entries.enumerated() {
                if index > 0 { text.append(UInt8(ascii: ",")) }
                append(entry, to: &text)
            }
            text.append(UInt8(ascii: "]"))
        }
        for case (let name, let value?) in [("transaction", transaction), ("warning", warning)] {
            text += #","\#(name)":\#(JSON.string(value).text)"#.utf8
        }
        return HttpAnswer(
            written == entries.count ? 200 : 207, type: "application/json", text + "}\n".utf8)
    }

    /// The body as one value; lines with records or with pages become an array.
    private static func body(of call: ApiCall) throws -> JSON {
        do {
            return try call.body()
        } catch let error as ApiError where error.status == 400 {
            let lines = try call.bodyText().split {
                $0 == UInt8(ascii: "\n") || $0 == UInt8(ascii: "\r")
            }
            .filter { !$0.allSatisfy(" \t".utf8.contains) }
            guard lines.count > 1 else { throw error }
            return .array(
                try lines.flatMap { line -> [JSON] in
                    guard let json = try? JSON.read(Array(line), numbers: .exact),
                        json.members != nil
                    else { throw error }
                    return json["records"]?.items ?? [json]
                })
        }
    }

    static func beginImport(_ call: ApiCall) throws -> HttpAnswer {
        let timeoutMs: Int32? =
            try
            (call.query.text("timeoutMs") == "max"
            ? call.broker.configuration.transactions.maxTimeoutMs
            : call.query.integer("timeoutMs", in: 1...Int64(Int32.max))).map { Int32(clamping: $0) }
        let text: String = try ImportTransaction(timeoutMs: timeoutMs, by: call.client).text
        return .json(
            .object(
                [("transaction", .string(text))]
                    + (timeoutMs.map { [("timeoutMs", JSON($0))] } ?? [])))
    }

    static func endImport(_ call: ApiCall) throws -> HttpAnswer {
        let body = try call.object("transaction", "commit")
        let commits = try body["commit"].flag()
        let transaction: ImportTransaction = try ImportTransaction(
            body["transaction"].text(), for: call)
        if !commits { try transaction.end(commits: false, by: call.client) }
        let warning: String? = commits ? try transaction.commitVisibly(by: call.client) : nil
        return .json(
            .object(
                [("committed", .bool(commits))] + (warning.map { [("warning", .string($0))] } ?? [])
            ))
    }

    private static func refusal(_ error: any Error, of index: Int) -> ApiError {
        var refusal =
            ApiError(error)
        refusal.message = "records[\(index)]: \(refusal.message)"
        return refusal
    }

    private static func append(_ entry: Delivery.Entry, to text: inout [UInt8]) {
        text += #"{"partition":"#.utf8
        text += String(entry.partition).utf8
        text += #","offset":"#.utf8
        guard let error = entry.outcome.error else {
            text += String(entry.outcome.offset?.rawValue ?? -1).utf8
            return text += #","written":true,"error":null}"#.utf8
        }
        let written: String = entry.outcome.mayBeWritten ? "null" : "false"
        text += #"null,"written":\#(written),"error":\#(JSON.string(error.message).text)}"#.utf8
    }
}
