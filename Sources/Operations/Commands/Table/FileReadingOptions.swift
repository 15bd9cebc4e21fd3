internal import ArgumentParser
internal import Encoding
import Syscalls
import TableFiles

/// The options that say how a file of rows is written.
struct FileReadingOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "The character between cells, such as ';' or '\\t'. (default: by the file)",
            valueName: "character"))
    var delimiter: String?

    @Option(help: ArgumentHelp("The decimal mark. (default: by the file)", valueName: "mark"))
    var decimal: FileOptions.DecimalMark?

    @Option(
        help: ArgumentHelp(
            "Whether the day or the month comes first in a date such as 03/04/2026. (default: by the file)",
            valueName: "order"))
    var dates: FileOptions.DateOrder?

    @Option(help: "The encoding of a file without a byte-order mark, from `iconv --list`.")
    var encoding: String = "utf-8"

    @Option(
        help: ArgumentHelp(
            "How many lines precede the header. (default: those of a title)", valueName: "count"))
    var skipLines: UInt16?

    @Option(
        help: ArgumentHelp(
            "How many rows below the header are no data, such as one of units.", valueName: "count")
    )
    var skipFirstRows: UInt16?

    @Option(
        help: ArgumentHelp(
            "How many rows at the end are no data, such as one of totals.", valueName: "count"))
    var skipLastRows: UInt16?

    @Option(
        parsing: .unconditionalSingleValue,
        help: ArgumentHelp("A cell that stands for no value; can be repeated.", valueName: "text"))
    var null: [String] = []

    @Flag(
        inversion: .prefixedNo,
        help: "Whether quotation marks enclose cells. (default: yes, unless they may hide rows)")
    var quotes: Bool?

    @Option(
        help: ArgumentHelp(
            "The names of the columns, with commas, for a file that has no header.",
            valueName: "columns"))
    var header: String?

    @Flag(help: "Keep the blanks around cells that have no quotation marks.")
    var keepBlanks: Bool = false

    @Flag(help: "Let a row replace an earlier row of the file that has its primary key.")
    var lastRowWins: Bool = false

    func validate() throws {
        guard delimiter.map({ Escapes.bytes(of: $0).count == 1 }) ?? true else {
            throw ValidationError("--delimiter takes one character of ASCII.")
        }
    }

    var options: FileOptions {
        var own: FileOptions = FileOptions()
        own.delimiter = delimiter.flatMap { Escapes.bytes(of: $0).first }
        own.skipLines = skipLines.map(Int.init)
        own.header = header.map { CSV.fields(of: $0, separator: ",") } ?? []
        own.skipFirstRows = skipFirstRows.map(Int.init)
        own.skipLastRows = skipLastRows.map(Int.init)
        own.nulls = null
        own.quotes = quotes
        own.lastRowWins = lastRowWins
        own.keepsBlanks = keepBlanks
        own.decimal = decimal
        own.dates = dates
        return own
    }

    func open(_ path: FilePath) throws(Failure) -> TableFile {
        try TableFile(path, encoding: encoding)
    }
}

extension FileOptions.DecimalMark: ExpressibleByArgument {}
extension FileOptions.DateOrder: ExpressibleByArgument {}
