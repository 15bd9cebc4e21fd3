import KafkaClient
import Server

/// A small text file, in UTF-8 or in UTF-16 with a byte-order mark.
enum TextFile {
    /// The lines, with their numbers from 1.
    static func lines(of path: FilePath) throws(Failure) -> [(number: Int, text: String)] {
        var lines: [(number: Int, text: String)] = []
        do {
            var reader = try LineReader(path)
            while try reader.advance() {
                guard let text = String(validating: reader.line.array, as: UTF8.self) else {
                    throw Failure(
                        "\(path.text): line \(reader.number) is not valid UTF-8",
                        advice: "Save the file as UTF-8.")
                }
                lines.append((reader.number, text))
            }
        } catch let failure as Failure {
            throw failure
        } catch {
            throw Failure("cannot read \(path.text): \(error)")
        }
        return lines
    }

    /// The whole text.
    static func text(of path: FilePath) throws(Failure) -> String {
        try lines(of: path).map(\.text).joined(separator: "\n")
    }
}
