import Testing

@testable import ObjectStorage

@Suite struct NetworkFileSystemTests {
    private let mounts = """
        2 1 8:1 / / rw shared:1 - ext4 /dev/sda1 rw
        21 2 0:5 / /mnt/a\\040b rw shared:2 master:3 - nfs4 files.example:/x rw
        22 2 0:6 / /mnt/s3 rw - fuse.s3fs s3fs rw
        23 2 0:7 / /mnt/point rw - fuse mountpoint-s3 rw
        24 2 0:8 / /mnt/nfs rw - zfs nfs rw
        """

    @Test(
        arguments: [
            ("2", nil), ("21", "nfs4"), ("22", "s3fs"), ("23", "mountpoint-s3"), ("24", nil),
        ] as [(String, String?)])
    func `the type of a mount decides, and for FUSE its driver`(id: String, type: String?) {
        #expect(NetworkFileSystem.type(ofMount: id, in: mounts) == type)
    }
}
