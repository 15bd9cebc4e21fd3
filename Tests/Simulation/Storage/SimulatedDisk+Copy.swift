internal import LogEngine
package import Syscalls

extension SimulatedDisk {
    /// Another disk with all files as readers see them now, and everything durable.
    package func copy(seed: UInt64) throws(Errno) -> SimulatedDisk {
        let copy = SimulatedDisk(seed: seed)
        var directories = [""]
        for (path, bytes) in files.sorted(by: { $0.key < $1.key }) {
            for slash in path.indices where path[slash] == "/" {
                let directory = String(path[..<slash])
                guard !directories.contains(directory) else { continue }
                try copy.makeDirectory(directory)
                directories.append(directory)
            }
            let file = try copy.open(path, .create)
            try file.write(bytes, at: 0)
            try file.sync()
        }
        for directory in directories { try copy.syncDirectory(directory) }
        return copy
    }

    /// Copies a folder without subfolders to another disk; durable on return.
    package func copy(_ folder: String, to other: SimulatedDisk) throws(Errno) {
        try other.makeDirectory(folder)
        for entry in try list(folder) {
            let path = "\(folder)/\(entry.name)"
            let file = try other.open(path, .create)
            try file.write(try open(path, .read).bytes(), at: 0)
            try file.sync()
        }
        for directory in [folder, ""] { try other.syncDirectory(directory) }
    }

    /// The same, and removes it here.
    package func move(_ folder: String, to other: SimulatedDisk) throws(Errno) {
        try copy(folder, to: other)
        try removeTree(folder)
        try syncDirectory("")
    }
}
