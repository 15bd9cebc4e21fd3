import Encoding
import Syscalls

extension SampleTable {
    /// The names of the objects in a folder of the table, in their order.
    func names(in folder: String) -> [String] {
        let prefix = "t/\(folder)/"
        return store.keys.filter { $0.hasPrefix(prefix) }.map { String($0.dropFirst(prefix.count)) }
            .sorted()
    }

    /// The lines of an object, each of which is JSON.
    func lines(of name: String) -> [JSON] {
        let bytes = store.objects.withLock { $0["t/" + name] } ?? []
        return bytes.split(separator: UInt8(ascii: "\n")).compactMap { JSON(reading: Array($0)) }
    }
}
