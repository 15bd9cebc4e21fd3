package import Encoding
import HttpClient
import KafkaClient
import SchemaClient
package import Syscalls
import UserInput

/// The calls of the HTTP API for one topic.
package struct TableApi {
    /// The API has refused a call.
    struct Refusal: Error {
        let status: Int
        let failure: Failure
    }

    let topic: String
    let connection: RegistryConnection
    let timeoutMs: Int64

    /// A page of rows in JSON can be many times as large as in Arrow.
    private static let maxAnswerBytes: Int = 256 << 20

    /// Runs a command with the API, and turns a refusal into its failure.
    package static func with(
        _ topic: String, _ registry: RegistryOption, _ options: ClientOptions,
        _ body: (TableApi) throws -> Void
    ) throws {
        let connection: RegistryConnection = try RegistrySearch(
            options, needsBrokers: registry.urls == nil, needsApi: true
        ).connection(named: registry.urls)
        do {
            try body(
                TableApi(
                    topic: topic, connection: connection, timeoutMs: options.timeout.milliseconds))
        } catch let refusal as Refusal {
            throw refusal.failure
        }
    }

    /// The path of the topic, or of something below it.
    package func path(_ rest: String = "") -> String { "/topics/\(topic.percentEncoded)\(rest)" }

    /// Returns the body of an answer; it asks again while the broker is busy, which means that it has done nothing.
    ///
    /// The time does not count while the broker gets on with a search for rows to delete.
    func bytes(
        _ method: String, _ path: String, query: [(String, String)] = [], body: [UInt8]? = nil,
        headers: [(name: String, value: String)] = []
    ) throws -> [UInt8] {
        let parameters: String = query.map { "\($0)=\($1.percentEncoded)" }.joined(separator: "&")
        var deadline: Instant = Instant.now().advanced(byMilliseconds: timeoutMs)
        while true {
            let reply: HttpReply
            do throws(RegistryError) {
                reply = try connection.send(
                    method, "/api/v1\(path)\(query.isEmpty ? "" : "?")\(parameters)", body: body,
                    room: Self.maxAnswerBytes, adding: headers)
            } catch {
                guard case .unreachable(let address, let reason) = error else { throw error }
                throw Failure("the broker at \(address) does not answer: \(reason)")
            }
            guard reply.status >= 300 else { return reply.body }
            if reply.status == 503, reply.errorBody.contains("is being searched") {
                deadline = Instant.now().advanced(byMilliseconds: timeoutMs)
            }
            guard [429, 503].contains(reply.status), Instant.now() < deadline else {
                throw refusal(in: reply)
            }
            Thread.sleep(milliseconds: 250)
        }
    }

    /// Sends a call, and returns the JSON of its answer.
    package func json(
        _ method: String, _ path: String, query: [(String, String)] = [], body: JSON? = nil
    )
        throws -> JSON
    {
        try json(in: bytes(method, path, query: query, body: body.map { Array($0.text.utf8) }))
    }

    /// Reads the body of an answer.
    func json(in answer: [UInt8]) throws(Failure) -> JSON {
        guard let json = answer.isEmpty ? .null : try? JSON.read(answer, numbers: .exact) else {
            throw Failure("\(connection.url) does not answer as the HTTP API of Strom does")
        }
        return json
    }

    /// Returns the JSON of an answer; nil for the status 404.
    func find(_ method: String, _ path: String, query: [(String, String)] = []) throws -> JSON? {
        do { return try json(method, path, query: query) } catch let refusal as Refusal
            where refusal.status == 404
        { return nil }
    }

    /// The calls for another topic.
    func of(_ topic: String) -> TableApi {
        TableApi(topic: topic, connection: connection, timeoutMs: timeoutMs)
    }

    /// The description of the topic's table.
    package func describe() throws -> JSON { try json("GET", path("/table")) }

    private func refusal(in reply: HttpReply) -> any Error {
        guard ![414, 431].contains(reply.status) else {
            return Failure(
                "the filter or the list of columns is too long for a URL, which has at most 32 KiB")
        }
        let error: JSON? = JSON(reading: Array(reply.errorBody.utf8))?["error"]
        guard let message = error?["message"]?.string else {
            return Failure(
                "\(connection.url) does not serve the HTTP API of Strom; it answers with status \(reply.status)",
                advice: "Start the brokers with --http auto, or add api to strom.admin.services.")
        }
        let advice: String? = error?["advice"]?.string?
            .replacing("badRecords=skip", with: "--skip-bad-records")
        return Refusal(status: reply.status, failure: Failure(message, advice: advice))
    }
}

extension Failure {
    /// The sentence and the advice for an error of any of the clients.
    package init(describing error: any Error) {
        self =
            switch error {
            case let failure as Failure: failure
            case let refusal as TableApi.Refusal: refusal.failure
            case let error as ClientError: Failure(error)
            case let error as RegistryError: Failure(error)
            default: Failure("\(error)")
            }
    }

    /// Adds to an error what the command leaves behind, and what to do about that.
    package init(_ error: any Error, leaving rest: String, advice: String? = nil) {
        let cause: Failure = Failure(describing: error)
        let all: [String] = [cause.advice, rest, advice].compactMap { $0 }
        self.init(cause.sentence, advice: all.joined(separator: " "))
    }
}
