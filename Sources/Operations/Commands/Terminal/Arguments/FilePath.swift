package import ArgumentParser
import Encoding
package import Syscalls

/// The path of a file, which need not be UTF-8; `-` is standard input.
package struct FilePath: ExpressibleByArgument, Equatable {
    package let bytes: [UInt8]

    package init?(argument: String) {
        guard !argument.isEmpty else { return nil }
        bytes = Arguments.bytes(of: argument)
    }

    /// Nil for no bytes.
    package init?(bytes: [UInt8]) {
        guard !bytes.isEmpty else { return nil }
        self.bytes = bytes
    }

    package static var defaultCompletionKind: CompletionKind { .file() }

    var isStandardInput: Bool { bytes == Array("-".utf8) }

    /// For messages.
    package var text: String { String(decoding: bytes.printable, as: UTF8.self) }

    /// The same, but `-` is spelled out.
    var name: String { isStandardInput ? "standard input" : text }

    /// The absolute path for a suggested command; a pipe cannot be read again, so a variable stands for it.
    package func shellWord(orVariable name: String) -> String {
        let isPipe = ["/dev/fd/", "/dev/stdin", "/proc/self/"].contains {
            bytes.starts(with: $0.utf8)
        }
        guard !isPipe, !isStandardInput else { return SuggestedCommands.variable(name) }
        let directory = bytes.first == UInt8(ascii: "/") ? "" : FileSystem.absolutePath("")
        return (Array(directory.utf8) + bytes).shellWord
    }

    /// Opens the file for reading.
    package func open() throws(Failure) -> FileDescriptor {
        guard !isStandardInput else {
            return FileDescriptor(owning: StandardStream.input.rawValue)
        }
        do throws(Errno) {
            return try FileDescriptor.open(path: bytes)
        } catch {
            throw Failure("cannot read \(text): \(error)")
        }
    }
}
