import ClusterBroker
import Encoding
import KafkaClient
import KafkaProtocol
import RecordScanning
import RecordText
import Security
import Syscalls

/// Sends dead letters back, for as long as a page of records may take.
enum RedriveCalls {
    static let names: [String] = [
        "filter", "search", "group", "source", "again", "cursor", "timeoutMs",
    ]
    /// Bounds the answer, since each letter can name another topic.
    private static let maxOutcomes: Int = 1000

    static func answer(_ call: ApiCall, sends: Bool) throws -> HttpAnswer {
        // A filter that is ignored would send all letters.
        guard try call.request.body.isEmpty || call.body().members?.isEmpty == true else {
            throw ApiError(
                400, "a redrive takes no body",
                advice: "Choose the letters with filter, search and group in the URL.")
        }
        let query = try RecordQuery(call, scans: false)
        // The report tells these headers. Masks ignore case and underscores.
        for path in query.masks where path.first == "headers" {
            guard
                path.count == 1 || path[1].lowercased().drop(while: { $0 == "_" }).hasPrefix("dlq")
            else { continue }
            throw ApiError(
                403, "strom.api.masked.fields applies to the headers of dead letters",
                advice: "Use strom topic redrive.")
        }
        let redrive = try Redrive(
            from: query.source(by: call.client), cursor: call.query.text("cursor"), sends: sends)
        redrive.group = call.query.text("group")
        redrive.origin = call.query.text("source")
        redrive.repeats = try call.query.flag("again")
        redrive.objection = { topic in
            guard call.request.permissions.shows(.write, onTopic: topic) else {
                return "you may not write the topic"
            }
            let masks = call.broker.masks(of: topic)
            return call.broker.masks(of: query.topic).allSatisfy { masks.contains($0) }
                ? nil : "the topic lacks a mask that \(query.topic) has"
        }
        let deadline = Instant.now().advanced(byMilliseconds: query.timeoutMs)
        do {
            try redrive.run {
                try query.decoder.passes($0, at: $1, in: $2)
            } pauses: {
                deadline <= .now() || call.isAbandoned || redrive.outcomes.count >= maxOutcomes
            }
        } catch ClientError.refused(.throttlingQuotaExceeded, _, _) {
            // Nothing was sent with this request, and the next call learns how long it must wait.
        } catch {
            return .json(redrive.json(error: ApiError(error).message), status: 207)
        }
        return .json(redrive.json(error: nil))
    }
}
