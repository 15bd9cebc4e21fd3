import ClusterBroker
import ClusterMetadata
import Encoding
import Syscalls
import TableFiles
import TableReading

/// Reads a file for the console as `strom table load` would, which then writes its rows like any others.
enum FileCalls {
    static var endpoints: [Endpoint] {
        [
            Endpoint("POST", "/topics/{topic}/file/preview", pool: .writes, changes: false) {
                .json(try preview($0))
            }
        ]
    }

    private static let maxBytes: Int = 8 << 20

    private static func preview(_ call: ApiCall) throws -> JSON {
        let json: JSON = try call.body()
        let body: BodyValue = try BodyValue(json).object([
            "text", "key", "types", "delimiter", "decimal", "dates", "skipLines", "header",
            "skipFirstRows", "skipLastRows", "nulls", "quotes", "keepBlanks", "lastRowWins",
            "widen",
        ])
        guard let text = json["text"]?.string, text.utf8.count <= maxBytes else {
            throw ApiError(
                400, "text must be a string of at most \(maxBytes >> 20) MiB",
                advice: "`strom table load` takes files of any size.")
        }
        let topic: String = try call.subject()
        try call.requireRead(of: topic)
        let table: TableColumnList? =
            call.broker.image.topics[topic] == nil
            ? nil : TableColumnList(try TableReader(for: call).describe())
        let open: FileLoad.Opener = {
            var rest: [UInt8]? = Array(text.utf8)
            return { rest.take() }
        }
        let options: FileOptions = try options(in: body, json)
        var rows: [String] = []
        var lines: [JSON] = []
        var unheldBytes: Int = 0
        let load: FileLoad
        do {
            load = try FileLoad(open, options, into: table) { _ in }
            try load.forEachRow { row, line in
                rows.append(row.string)
                lines.append(JSON(line))
                unheldBytes += 128 + 4 * rows[rows.count - 1].utf8.count
                if unheldBytes > 1 << 20 { try call.hold(exchange(&unheldBytes, with: 0)) }
            }
        } catch let failure as Failure {
            throw ApiError(422, because: failure)
        }
        return .object([
            ("exists", .bool(!load.isNew)), ("columns", .array(load.columns.map(\.declaration))),
            ("key", .array(load.key.map(JSON.string))),
            ("partialColumns", load.partialColumns.map { .array($0.map(JSON.string)) } ?? .null),
            ("widen", .array(load.neededColumns.map(\.declaration))),
            ("notes", .array(load.notes.map(JSON.string))),
            ("rowCount", JSON(load.rowCount)), ("rows", .array(rows.map(JSON.decimal))),
            ("lines", .array(lines)),
        ])
    }

    private static func options(in body: BodyValue, _ json: JSON) throws -> FileOptions {
        func names(_ member: String) throws -> [String] {
            json[member]?.items?.isEmpty == true
                ? [] : try body[member].given?.items().map { try $0.text() } ?? []
        }
        func count(_ member: String) throws -> Int? {
            try (body[member].given?.integer(from: 0, to: 1000)).map { Int($0) }
        }
        var options: FileOptions = FileOptions()
        options.key = try names("key")
        options.header = try names("header")
        if json["types"]?.members?.isEmpty != true {
            options.types = try (body["types"].given?.entries() ?? []).map { ($0, try $1.text()) }
        }
        options.delimiter = try body["delimiter"].given?.word([",", ";", "\t", "|"]).utf8.first
        options.decimal = try body["decimal"].given?.choice(
            of: FileOptions.DecimalMark.allCases, \.rawValue)
        options.dates = try body["dates"].given?.choice(
            of: FileOptions.DateOrder.allCases, \.rawValue)
        options.skipLines = try count("skipLines")
        options.skipFirstRows = try count("skipFirstRows")
        options.skipLastRows = try count("skipLastRows")
        options.nulls = try names("nulls")
        options.quotes = try body["quotes"].given?.flag()
        options.keepsBlanks = try body["keepBlanks"].given?.flag() ?? false
        options.lastRowWins = try body["lastRowWins"].given?.flag() ?? false
        options.widens = try body["widen"].given?.flag() ?? false
        return options
    }
}
