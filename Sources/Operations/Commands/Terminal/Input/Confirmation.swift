import Bytes
import Encoding
package import Syscalls

/// The confirmation that a command asks for before a change that cannot be undone.
package enum Confirmation {
    /// Throws unless the next line of standard input is `yes`.
    package static func read() throws(Failure) {
        // Single bytes leave the next line to the next question, and a terminal's line has no more of them.
        var line: ByteBuffer = ByteBuffer()
        for count in 0..<4096 where line.count == count && !line.bytes.has("\n", at: count - 1) {
            try? line.append(upTo: 1) { room throws(Errno) in
                try StandardStream.input.read(into: &room)
            }
        }
        guard ["yes", "yes\n", "yes\r\n"].contains(line.bytes.string) else {
            throw Failure("nothing was changed", advice: "--yes continues without a question.")
        }
    }
}
