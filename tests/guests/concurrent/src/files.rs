//! Calls each function of `wasi:filesystem` in the first directory that the program has.

use wasip3::clocks::system_clock::Instant;
use wasip3::filesystem::preopens::get_directories;
use wasip3::filesystem::types::{
    Advice, Descriptor, DescriptorFlags, ErrorCode, NewTimestamp, OpenFlags, PathFlags,
};
use wasip3::wit_stream;

const FOLLOW: PathFlags = PathFlags::SYMLINK_FOLLOW;

pub async fn act(words: &[&str]) -> Result<String, ErrorCode> {
    let directories = get_directories();
    let Some((here, _)) = directories.first() else {
        return Ok("no directories".into());
    };

    match *words {
        ["read", path, offset] => {
            let file = open_to_read(here, path).await?;
            let (bytes, outcome) = file.read_via_stream(offset.parse().unwrap());
            // The stream must outlive its file.
            drop(file);
            let bytes = bytes.collect().await;
            outcome.await?;
            return Ok(String::from_utf8(bytes).unwrap());
        }
        ["list", path] => {
            let (entries, outcome) = open_to_read(here, path).await?.read_directory();
            let entries = entries.collect().await;
            outcome.await?;
            let names = entries.iter();
            let mut names = Vec::from_iter(names.map(|entry| (&entry.name, &entry.type_)));
            names.sort_by_key(|(name, _)| *name);
            return Ok(format!("{names:?}"));
        }
        ["inspect", path] => return inspect(here, path).await,
        ["read-link", path] => return here.readlink_at(path.into()).await,
        _ => change(here, words).await?,
    }
    Ok("done".into())
}

async fn change(here: &Descriptor, words: &[&str]) -> Result<(), ErrorCode> {
    match *words {
        // Writes the standard input, at an offset or at the end.
        ["write", path, offset] => {
            let file = open_to_write(here, path).await?;
            let (mut writer, reader) = wit_stream::new();
            let outcome = match offset {
                "end" => file.append_via_stream(reader),
                _ => file.write_via_stream(reader, offset.parse().unwrap()),
            };
            writer.write_all(crate::input().await.into_bytes()).await;
            drop(writer);
            outcome.await?;
            file.sync_data().await?;
            file.sync().await
        }
        ["write-unopened", path] => {
            let (mut writer, reader) = wit_stream::new();
            let outcome = open_to_read(here, path).await?.write_via_stream(reader, 0);
            writer.write_all(b"changed".to_vec()).await;
            drop(writer);
            outcome.await
        }
        ["truncate", path, len] => {
            let file = open_to_write(here, path).await?;
            file.set_size(len.parse().unwrap()).await
        }
        ["touch", path, seconds] => {
            let time = NewTimestamp::Timestamp(Instant {
                seconds: seconds.parse().unwrap(),
                nanoseconds: 0,
            });
            here.set_times_at(FOLLOW, path.into(), NewTimestamp::Now, time)
                .await?;
            let file = open_to_write(here, path).await?;
            file.set_times(time, NewTimestamp::NoChange).await
        }
        ["mkdir", path] => here.create_directory_at(path.into()).await,
        ["rmdir", path] => here.remove_directory_at(path.into()).await,
        ["remove", path] => here.unlink_file_at(path.into()).await,
        ["rename", old, new] => here.rename_at(old.into(), here, new.into()).await,
        ["symlink", target, path] => here.symlink_at(target.into(), path.into()).await,
        ["link", old, new] => {
            here.link_at(PathFlags::empty(), old.into(), here, new.into())
                .await
        }
        _ => Err(ErrorCode::Unsupported),
    }
}

async fn inspect(here: &Descriptor, path: &str) -> Result<String, ErrorCode> {
    let file = open_to_read(here, path).await?;
    file.advise(0, 1, Advice::Sequential).await?;

    let by_path = here.metadata_hash_at(FOLLOW, path.into()).await?;
    assert_eq!(file.metadata_hash().await?.lower, by_path.lower);
    assert!(file.is_same_object(&file).await && !file.is_same_object(here).await);

    let stat = here.stat_at(FOLLOW, path.into()).await?;
    assert_eq!(file.stat().await?.size, stat.size);
    Ok(format!(
        "{:?} of {} bytes and {} links, changed at {}, {:?}",
        file.get_type().await?,
        stat.size,
        stat.link_count,
        stat.data_modification_timestamp.unwrap().seconds,
        file.get_flags().await?,
    ))
}

async fn open_to_read(here: &Descriptor, path: &str) -> Result<Descriptor, ErrorCode> {
    let (how, access) = (OpenFlags::empty(), DescriptorFlags::READ);
    here.open_at(FOLLOW, path.into(), how, access).await
}

async fn open_to_write(here: &Descriptor, path: &str) -> Result<Descriptor, ErrorCode> {
    let (how, access) = (OpenFlags::CREATE, DescriptorFlags::WRITE);
    here.open_at(FOLLOW, path.into(), how, access).await
}
