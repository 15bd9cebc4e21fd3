import Console

/// A file of `Sources/Http/Console`; its bytes stay in the program's file until they are asked for.
struct Asset: Sendable {
    let path: String
    private let index: Int

    static let all: [Asset] = {
        var all: [Asset] = []
        while let file = unsafe asset_at(all.count) {
            all.append(Asset(path: unsafe String(cString: file.pointee.path), index: all.count))
        }
        return all
    }()

    var bytes: [UInt8] {
        let file = unsafe asset_at(index).pointee
        return unsafe Array(UnsafeBufferPointer(start: file.bytes, count: file.count))
    }
}
