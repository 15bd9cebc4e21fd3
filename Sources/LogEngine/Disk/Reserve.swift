/// Disk space that a broker sets aside for the time when the disk is full.
///
/// A start must write a little before it serves, and so must the deletion of a topic, which frees space. On a full disk
/// they release the reserve first, and afterwards take back what is left of it.
package struct Reserve: Sendable {
    /// Where the room is: a file without bytes, whose blocks lie beyond its end.
    package static let path = ".reserve"
    /// Enough for some dozens of starts, or for one that has much to repair.
    package static let byteCount = 256 << 10
    /// If the disk lacks the space, the request shrinks in steps of one block.
    private static let step = 4 << 10

    private let disk: any Disk

    package init(on disk: any Disk) {
        self.disk = disk
    }

    /// Whether there is hardly any other room.
    package var isNeeded: Bool {
        guard let space = try? disk.space() else { return false }
        return space.available < Self.byteCount
    }

    /// Releases the reserve if the disk is nearly full.
    ///
    /// - Returns: whether it did. The caller must then call ``take(_:)`` soon, before other writers use the space.
    @discardableResult
    package func giveBackIfNeeded() -> Bool {
        guard isNeeded else { return false }
        // If the removal fails, the next write reports the full disk.
        try? disk.remove(Self.path)
        return true
    }

    /// Retries a write that failed on a full disk, with three quarters of the reserve released.
    ///
    /// The last quarter is kept for the next start.
    ///
    /// - Returns: whether the disk is full and `write` has succeeded.
    package func lend(to write: () -> Bool) -> Bool {
        guard giveBackIfNeeded() else { return false }
        take(Self.byteCount / 4)
        defer { take() }
        return write()
    }

    /// Allocates up to `most` bytes for the reserve, as far as the disk has space; does nothing if it has them already.
    package func take(_ most: Int = Reserve.byteCount) {
        guard let file = try? disk.open(Self.path, .create) else { return }
        for count in stride(from: most, to: 0, by: -Self.step) {
            // A file system that cannot reserve says so without an error.
            guard (try? file.reserve(count, at: 0)) == nil else { return }
        }
    }
}
