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
            "Whether the day or the month comes first in a date such as 03/04/2026.",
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
            "The names of the columns, with commas, for a file that has no header.",
            valueName: "columns"))
    var header: String?

    @Flag(help: "Keep the blanks around cells that have no quotation marks.")
    var keepBlanks: Bool = false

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
