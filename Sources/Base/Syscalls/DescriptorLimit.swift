/// The process's limit of descriptors (`ulimit -n`), which files and connections share.
///
/// Nobody has a fixed share. Each user looks at what is free, and gives way in two stages, so that the kernel need not
/// refuse anything. While descriptors are *tight*, caches close their files. While they are *short*, work that would
/// open more waits for them.
package struct DescriptorLimit: Sendable {
    /// The limit itself.
    package let count: Int
    /// The descriptors that are left to C libraries, and to work that cannot wait, such as a checkpoint.
    private let reserve: Int
    /// The descriptors that caches leave free for a burst of connections or requests.
    private let headroom: Int

    /// No limit, so that a simulation does not depend on its process.
    package static let unlimited: DescriptorLimit = DescriptorLimit(.max)

    package init(_ count: Int) {
        self.count = count
        reserve = min(count / 16, 512)
        headroom = min(count / 8, 256)
    }

    /// How many more may be opened; it is negative while the reserve is in use.
    package var free: Int { count - reserve - FileDescriptor.openCount }

    /// Whether caches must close files.
    package var isTight: Bool { free < headroom }

    /// Whether only the reserve is left.
    package var isShort: Bool { free <= 0 }

    /// How many files one reply may keep open until it is sent.
    package var maxFilesOfReply: Int { max(free / 2, 1) }
}
