import KafkaProtocol
package import Syscalls

/// A small text file, in UTF-8 or in UTF-16 with a byte-order mark.
package enum TextFile {
    /// The lines, with their numbers from 1.
    ///
    /// A file that has more than `maxBytes` as UTF-8 is refused.
    package static func lines(of path: FilePath, maxBytes: Int = .max) throws(Failure) -> [(
        number: Int, text: String
    )] {
        var lines: [(number: Int, text: String)] = []
        let tooLarge = Failure("\(path.text) has more than \(maxBytes) bytes")
        var size = 0
        do {
            var reader = try LineReader(path, limit: { maxBytes })
            while try reader.advance() {
                size += reader.line.byteCount + (lines.isEmpty ? 0 : 1)
                guard size <= maxBytes else { throw tooLarge }
                guard let text = String(validating: reader.line.array, as: UTF8.self) else {
                    throw Failure(
                        "\(path.text): line \(reader.number) is not valid UTF-8",
                        advice: "Save the file as UTF-8.")
                }
                lines.append((reader.number, text))
            }
        } catch let failure as Failure {
            throw failure
        } catch is LineTooLong {
            throw tooLarge
        } catch {
            throw Failure("cannot read \(path.text): \(error)")
        }
        return lines
    }

    /// The whole text.
    package static func text(of path: FilePath, maxBytes: Int = .max) throws(Failure) -> String {
        try lines(of: path, maxBytes: maxBytes).map(\.text).joined(separator: "\n")
    }
}
