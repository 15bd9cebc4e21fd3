package import Configuration
package import Syscalls

/// A properties file that knows the line of each property, to name it in a failure.
package struct PropertyLines {
    private let path: FilePath
    package var entries: [PropertiesFile.Entry]

    package init(_ path: FilePath) throws(Failure) {
        self.path = path
        let file: FileDescriptor = try path.open()
        do {
            entries = PropertiesFile.parse(
                try FileText.decode(InputLimit.settings.contents(of: file)))
        } catch {
            throw Failure("cannot read \(path.text): \(error)")
        }
    }

    /// Adds the file and the line of the first property that a failure mentions; nil if it mentions none.
    package func locate(_ failure: Failure) -> Failure? {
        let words = failure.sentence.split { !$0.isLetter && !$0.isNumber && !"._-".contains($0) }
        for word in words {
            let key = word.last == "." ? word.dropLast() : word
            guard let entry = entries.last(where: { $0.key == key }) else { continue }
            return name("line \(entry.line): ", in: failure)
        }
        return nil
    }

    /// The failure with the name of the file, and a place in it.
    func name(_ place: String = "", in failure: Failure) -> Failure {
        Failure(
            "\(path.text): \(place)\(failure.sentence)", advice: failure.advice,
            exitCode: failure.exitCode)
    }
}
