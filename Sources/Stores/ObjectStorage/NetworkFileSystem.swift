import Syscalls

/// Recognizes file systems whose clients cache folders, so that one machine may not see the new files of another.
package enum NetworkFileSystem {
    private static let types: Set<Substring> = [
        "nfs", "nfs4", "cifs", "smb3", "ceph", "afs", "lustre", "gpfs", "beegfs", "glusterfs",
        "ceph-fuse",
        "sshfs", "s3fs", "gcsfuse", "goofys", "rclone", "juicefs", "seaweedfs", "blobfuse",
        "blobfuse2", "mountpoint-s3",
    ]

    /// Returns the type of the network file system on which a folder lies or would be created; nil for a local one.
    package static func type(at folder: String) -> String? {
        var path: String = FileSystem.absolutePath(folder)
        while !FileSystem.exists(path), path.count > 1 { path = FileSystem.parent(of: path) }
        guard let opened = try? FileDescriptor.open(path) else { return nil }
        let line: Substring? = text(of: "fdinfo/\(opened.rawValue)").split(separator: "\n").first {
            $0.hasPrefix("mnt_id:")
        }
        return line.flatMap { type(ofMount: $0.filter(\.isNumber), in: text(of: "mountinfo")) }
    }

    /// Finds a mount in the text of `mountinfo`; FUSE names its driver in the type or as the source.
    static func type(ofMount id: String, in mounts: String) -> String? {
        guard let line = mounts.split(separator: "\n").first(where: { $0.hasPrefix("\(id) ") })
        else { return nil }
        let names: [Substring] = line.split(separator: " ").drop { $0 != "-" }.dropFirst().prefix(2)
            .flatMap { $0.split(separator: ".") }
        return names.prefix(names.first == "fuse" ? 2 : 1).first(where: types.contains).map(
            String.init)
    }

    private static func text(of name: String) -> String {
        String(decoding: (try? FileSystem.contents(of: "/proc/self/\(name)")) ?? [], as: UTF8.self)
    }
}
