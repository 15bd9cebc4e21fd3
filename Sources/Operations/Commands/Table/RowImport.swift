import Administration
import Encoding
import KafkaProtocol
import SchemaCore
import Syscalls

/// Sends rows in pages, and all pages in one transaction unless the user has declined that.
struct RowImport: ~Copyable {
    private(set) var writtenCount: Int = 0
    /// Whether a commit was sent, and is not known to have failed.
    private(set) var mayBeCommitted: Bool = false
    /// The table that gets the rows, and the id that its topic must still have.
    var target: (api: TableApi, id: String?)
    /// The filter that all rows must meet, and whose old rows the commit deletes.
    var replacedFilter: String?
    private(set) var deletedCount: Int64?
    /// If it is set, the broker only checks the rows; it is the member that says how the table would change first.
    var preview: (name: String, statement: JSON)?
    private let rowCount: Int
    private let columns: [String]?
    private let start: Instant = .now()
    private var transaction: (text: String, timeoutMs: Int64)?
    private var page: JSONWriter = JSONWriter()
    /// The line in the file of each row of the page.
    private var lines: [Int] = []
    private var warnings: Set<String> = []

    private static let maxRows: Int = 10_000
    private static let maxBytes: Int = 2 << 20
    private static let declining: String =
        "With --no-transaction, readers see the rows as they arrive."

    /// Begins the import of so many rows; with `columns`, they set only those.
    init(of rowCount: Int, setting columns: [String]?, to api: TableApi, inTransaction: Bool) throws
    {
        target = (api, nil)
        self.rowCount = rowCount
        self.columns = columns
        guard inTransaction else { return }
        do {
            let begun: JSON = try api.json(
                "POST", "/imports", query: [("timeoutMs", "max")], body: .object([]))
            transaction = (begun["transaction"]?.string ?? "", begun["timeoutMs"]?.integer ?? .max)
        } catch let refusal as TableApi.Refusal where refusal.status == 403 {
            throw Failure(
                "the user may not begin a transaction",
                advice:
                    "That needs WRITE on the transactional IDs that begin with strom-import-. \(Self.declining)"
            )
        }
    }

    mutating func add(_ row: RawSpan, line: Int) throws {
        page.write(verbatim: lines.isEmpty ? #"{"rows":[{"insert":"# : #",{"insert":"#)
        page.write(verbatim: row)
        page.write("}")
        lines.append(line)
        if lines.count == Self.maxRows || page.count >= Self.maxBytes { try send() }
    }

    /// Sends the last page.
    mutating func flush() throws { if !lines.isEmpty { try send() } }

    /// Commits the pages that were sent.
    mutating func commit() throws {
        guard let transaction else { return }
        mayBeCommitted = true
        do {
            let answer: JSON =
                try replacedFilter.map {
                    try target.api.delete(where: $0, committing: transaction.text, query: idQuery)
                } ?? end(transaction.text, commits: true)
            deletedCount = answer["deleted"]?.integer
            warn(answer["warning"]?.string)
        } catch {
            // The abort is refused if the commit has succeeded after all.
            do {
                _ = try end(transaction.text, commits: false)
                mayBeCommitted = false
            } catch let refusal as TableApi.Refusal where refusal.status == 409 {
                return
            } catch {}
            throw error
        }
    }

    /// Aborts the transaction, and returns the error with what has become of the rows.
    func abort(after error: any Error) -> any Error {
        guard let transaction else {
            return Failure(
                error, leaving: "At least \(Count.of(writtenCount, "row")) of the file are written."
            )
        }
        let id: String = String(transaction.text.prefix { $0 != "." })
        guard !mayBeCommitted else {
            return Failure(
                error, leaving: "The load's transaction has all rows, and may be committed.",
                advice:
                    "`\(commandLine("txn describe", id))` tells. If it is still open, end it with `\(commandLine("txn abort", id))`."
            )
        }
        guard (try? end(transaction.text, commits: false)) == nil else { return error }
        return Failure(
            error,
            leaving:
                "No row is loaded, but the load's transaction may be open for \(transaction.timeoutMs / 1000) seconds, and hold up consumers.",
            advice:
                "When a broker answers again, end it with `\(commandLine("txn abort", id))`, and repeat the load."
        )
    }

    private var idQuery: [(String, String)] { target.id.map { [("topicId", $0)] } ?? [] }

    private func end(_ text: String, commits: Bool) throws -> JSON {
        try target.api.json(
            "POST", "/imports/end",
            body: .object([("transaction", .string(text)), ("commit", .bool(commits))]))
    }

    private mutating func warn(_ sentence: String?) {
        if let sentence, warnings.insert(sentence).inserted { Notice.print("warning: \(sentence)") }
    }

    private mutating func send() throws {
        page.write("]")
        if let columns {
            page.write(verbatim: #","columns":\#(JSON.array(columns.map(JSON.string)).text)"#)
        }
        if let transaction {
            page.write(verbatim: #","transaction":\#(JSON.string(transaction.text).text)"#)
        }
        if let preview { page.write(verbatim: #","\#(preview.name)":\#(preview.statement.text)"#) }
        page.write("}")
        let answer: JSON
        do {
            answer = try target.api.json(
                in: target.api.bytes(
                    "POST", target.api.path(preview != nil ? "/rows/preview" : "/rows"),
                    query: idQuery + (replacedFilter.map { [("filter", $0)] } ?? []),
                    body: page.bytes.array,
                    headers: [("Prefer", "return=minimal")]))
        } catch let refusal
            as TableApi.Refusal
        {
            throw Failure(withLine(refusal.failure.sentence), advice: refusal.failure.advice)
        }
        guard preview != nil || answer["written"]?.integer ?? 0 >= lines.count else {
            let outcomes: [JSON] = answer["records"]?.items ?? []
            let index: Int = outcomes.firstIndex { $0["written"]?.boolean != true } ?? 0
            throw Failure(
                withLine(
                    "rows[\(index)]: \(outcomes.dropFirst(index).first?["error"]?.string ?? "it was not written")"
                ))
        }
        if let text = answer["transaction"]?.string { transaction?.text = text }
        warn(answer["warning"]?.string)
        writtenCount += lines.count
        page.removeAll()
        lines.removeAll(keepingCapacity: true)
        try checkPace()
    }

    /// Puts the file's line in the place of a row's number in its page.
    private func withLine(_ message: String) -> String {
        guard let open = message.firstIndex(of: "["),
            ["rows", "records"].contains(message[..<open]), let close = message.firstIndex(of: "]"),
            let index = Int(message[open..<close].dropFirst()), lines.indices ~= index
        else { return message }
        return "line \(lines[index])\(message[close...].dropFirst())"
    }

    /// Gives up within the first seconds if the transaction would time out before the last row.
    private func checkPace() throws(Failure) {
        let elapsedMs: Int64 = Instant.now().milliseconds(since: start)
        guard let timeoutMs = transaction?.timeoutMs, writtenCount < rowCount,
            elapsedMs >= min(10_000, timeoutMs / 4),
            case let neededMs = Double(elapsedMs) * Double(rowCount) / Double(writtenCount),
            neededMs > Double(timeoutMs)
        else { return }
        throw Failure(
            "the load would take about \(Int(neededMs / 1000) + 1) seconds, and a transaction may take \(timeoutMs / 1000)",
            advice:
                "Raise transaction.max.timeout.ms on the brokers, or split the file. \(Self.declining)"
        )
    }
}
