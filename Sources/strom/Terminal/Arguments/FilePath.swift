internal import ArgumentParser
import Syscalls
import Text

/// The path of a file, which need not be UTF-8; `-` is standard input.
struct FilePath: ExpressibleByArgument, Equatable {
    let bytes: [UInt8]

    init?(argument: String) {
        guard !argument.isEmpty else { return nil }
        bytes = Arguments.bytes(of: argument)
    }

    /// Nil for no bytes.
    init?(bytes: [UInt8]) {
        guard !bytes.isEmpty else { return nil }
        self.bytes = bytes
    }

    static var defaultCompletionKind: CompletionKind { .file() }

    var isStandardInput: Bool { bytes == Array("-".utf8) }

    /// For messages.
    var text: String { String(decoding: bytes.printable, as: UTF8.self) }

    /// Opens the file for reading.
    func open() throws(Failure) -> FileDescriptor {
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
