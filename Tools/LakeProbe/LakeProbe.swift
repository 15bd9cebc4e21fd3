import Encoding
import Syscalls

/// Lets the programs in `compat-tests/services/lake` compare the targets under `Sources/Formats/Lake` with outside readers.
///
/// The argument names a probe. Each line of input is a question in JSON, and each line of output the
/// answer, or an object with `error`.
@main enum LakeProbe {
    static func main() throws {
        while let line = readLine() {
            let answer: JSON
            do {
                answer = try Self.answer(JSON.read(Array(line.utf8), numbers: .exact))
            } catch {
                answer = .object([("error", "\(error)")])
            }
            try StandardStream.output.write(answer.text + "\n")
        }
    }

    private static func answer(_ question: JSON) throws -> JSON {
        switch CommandLine.arguments.last {
        case "parquet": try ParquetProbe.answer(question)
        case "columns": try ColumnsProbe.answer(question)
        case "iceberg": try IcebergProbe.answer(question)
        default: .object([("error", "there is no such probe")])
        }
    }
}
